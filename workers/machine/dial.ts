// A self-hosted Worker has no network access, so it asks the dialer in its Node process
// (`host/network/dialer`) to connect to other controllers. The Worker sends a `DialRequest` and
// gets a `DialResult`, both encoded by `stream-header.ts`. After a success, the same connection
// carries the bytes to and from the other controller.

import { CONTROLLER_SOFTWARE_NAME } from "../../src/protocol/controller-call.ts";

/**
 * The first request on a connection to another controller. Version 3 is the first to include the
 * software name, and every KRaft controller supports it.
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
   * Counts the connections to a bootstrap server. If its name resolves to several addresses, the
   * dialer uses this count to start with a different address each time.
   */
  readonly turn?: number | undefined;
  /** If true, the dialer tries only the address that `turn` selects. */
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
 * Whether the failure will last until an operator acts, so that reconnecting for each request is
 * pointless. After any other failure, the peer may have just started, and may already be the
 * leader.
 */
export function isLasting({ cause }: PeerFailure): boolean {
  return cause !== "unreachable" && cause !== "handshake-failed";
}
