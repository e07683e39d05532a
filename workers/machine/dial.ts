// The headers (`stream-header.ts`) with which the Worker opens a connection through its host
// (`host/network/dialer`). Each side sends one. After a success, the connection carries the bytes
// of the other controller.

import { CONTROLLER_SOFTWARE_NAME } from "../../src/protocol/controller-call.ts";

/**
 * The first request on a connection to another controller. Every KRaft controller has its version,
 * the first with a software name.
 */
export const API_VERSIONS_REQUEST = {
  api: "apiVersions",
  version: 3,
  body: { clientSoftwareName: CONTROLLER_SOFTWARE_NAME, clientSoftwareVersion: "1" },
} as const;

export interface DialRequest {
  readonly host: string;
  readonly port: number;
  /** The controller that is expected there; absent for a bootstrap server. */
  readonly nodeId?: number | undefined;
  /**
   * Counts the connections to a bootstrap server. If its name has several addresses, each turn
   * begins with the next one.
   */
  readonly turn?: number | undefined;
  /** With true, the connection fails if the address of its turn does not accept it. */
  readonly isExact?: boolean | undefined;
}

/**
 * Why a controller cannot use another one. The host finds the first four, the Worker the others.
 */
export type PeerFailureCause =
  | "unreachable"
  | "handshake-failed"
  | "untrusted-certificate"
  | "authentication-failed"
  | "wrong-node"
  | "different-cluster"
  | "former-voter"
  | "newer-quorum"
  | "not-authorized";

export interface ApiVersionRange {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

export type DialResult =
  | {
      readonly kind: "connected";
      readonly apiKeys: readonly ApiVersionRange[];
      /** The time after which the peer closes the connection (KIP-368); 0 for never. */
      readonly sessionLifetimeMs: number;
    }
  | { readonly kind: "failed"; readonly cause: PeerFailureCause; readonly detail: string };

/** An attempt to connect has failed. The message is the detail of the cause. */
export class PeerFailure extends Error {
  override readonly name = "PeerFailure";
  override readonly cause: PeerFailureCause;

  constructor(cause: PeerFailureCause, detail: string) {
    super(detail);
    this.cause = cause;
  }
}

/**
 * Whether only an operator can end the failure, so that requests need not repeat the handshakes.
 * After any other failure the peer may just have started, and may already lead.
 */
export function isLasting({ cause }: PeerFailure): boolean {
  return cause !== "unreachable" && cause !== "handshake-failed";
}
