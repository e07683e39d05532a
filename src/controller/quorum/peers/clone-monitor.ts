/**
 * Detects that this controller is a clone: a copy of a voter that is still running. Together, the
 * two could vote twice, and the clone could acknowledge records that the original lacks.
 *
 * The controller calls its own address in the voter set, and normally reaches itself. If a process
 * with the same identity but another start time answers, that process is the real voter.
 */

import * as v from "valibot";
import { DamageError } from "../../../base/damage-error.ts";
import {
  endpointOn,
  isReplicaOf,
  type ReplicaKey,
  type Voter,
} from "../../../raft/membership/voter-set.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import { LISTENER_NAME } from "../../config/membership.ts";
import { controllerListenerNames, type Properties } from "../../config/properties/listeners.ts";
import { ID, type MessageKind, type PeerMessages } from "./peer-messages.ts";

interface Incarnation extends ReplicaKey {
  readonly clusterId: string;
  readonly startedMs: number;
}

const INCARNATION: MessageKind<object, Incarnation> = {
  name: "incarnation",
  request: v.object({}),
  response: v.object({
    id: ID,
    directoryId: v.string(),
    clusterId: v.string(),
    startedMs: v.number(),
  }),
};

/** How soon to call again if we did not reach ourselves. */
const RETRY_MS = 2000;

export class CloneMonitor {
  readonly #peerMessages: PeerMessages;
  /** The listener whose security protocol the calls of this controller use. */
  readonly #listenerName: string;
  readonly #own: Incarnation | null;
  /** The address of the last request. */
  #address = "";
  #nextRequestMs = 0;
  #result: "unknown" | "alone" | "moved" | "clone" = "alone";

  /** If the host supplies no `document`, it guarantees a single instance, and we check nothing. */
  constructor(
    peerMessages: PeerMessages,
    document: FormatDocument | undefined,
    properties: Properties,
    nowMs: number,
  ) {
    this.#listenerName = controllerListenerNames(properties)[0] ?? LISTENER_NAME;
    this.#peerMessages = peerMessages;
    const own = document?.node && { ...document.node, clusterId: document.clusterId };
    this.#own = own === undefined ? null : { ...own, startedMs: nowMs };
    const incarnation = this.#own;
    if (incarnation === null) return;
    peerMessages.serve(
      INCARNATION,
      () => null,
      () => incarnation,
    );
  }

  /** Whether a request has shown that no other process runs as this voter. */
  get isAlone(): boolean {
    return this.#result === "alone" || this.hasMoved;
  }

  /** True if nothing responds as this voter at its address in the voter set. */
  get hasMoved(): boolean {
    return this.#result === "moved";
  }

  /** The error to stop with if this controller is a clone, or else null. */
  get damage(): DamageError | null {
    if (this.#result !== "clone") return null;
    return new DamageError("copy", `the original of this controller runs at ${this.#address}`);
  }

  /**
   * Sends a request if one is due. A voter has an event at least twice a second, so this needs no
   * deadline.
   */
  check(voters: readonly Voter[], nowMs: number): void {
    const own = this.#own;
    if (own === null) return;
    // A sole voter needs no check, because it never shares a quorum with its clone.
    const listed = voters.length > 1 ? voters.find((one) => isReplicaOf(one, own)) : undefined;
    const endpoint = endpointOn(this.#listenerName, listed);
    const address = endpoint === undefined ? "" : `${endpoint.host}:${endpoint.port}`;
    if (address !== this.#address) this.#result = endpoint === undefined ? "alone" : "unknown";
    else if (nowMs < this.#nextRequestMs) return;
    this.#address = address;
    this.#nextRequestMs = Number.POSITIVE_INFINITY;
    if (listed === undefined || endpoint === undefined) return;
    this.#peerMessages.request({ voterId: -1, endpoint }, INCARNATION, {}, (found, receivedMs) => {
      if (address !== this.#address) return;
      const isVoter = found?.clusterId === own.clusterId && isReplicaOf(listed, found);
      const isOwn = isVoter && found.startedMs === own.startedMs;
      if (isVoter) this.#result = isOwn ? "alone" : "clone";
      else this.#result = "moved";
      if (!isOwn) this.#nextRequestMs = receivedMs + RETRY_MS;
    });
  }
}
