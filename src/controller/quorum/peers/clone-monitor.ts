/**
 * Finds out whether this controller is the clone of a running voter, which would vote twice and
 * acknowledge records for the original. Of two processes with one identity, the voter is the one
 * that responds at the address in the voter set.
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

/** The pause before the next request, unless this controller has reached itself. */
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

  /** Without `document` the host itself runs only one instance of each controller. */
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

  /** Whether no process has responded as this voter at its address in the voter set. */
  get hasMoved(): boolean {
    return this.#result === "moved";
  }

  /** What is wrong with this controller if it is a clone; else null. */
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
    // A sole voter and its clone form no quorum together.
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
