// Bounds the calls that a gateway in a process of its own has in flight at each controller. workerd runs everything that it has
// read before it reads the next message of a voter, so this bound is what keeps HTTP clients from delaying the quorum.

import { networkOf } from "../../src/base/ip-address.ts";
import type { ApiReply, ApiRequest } from "../../src/controller/api/api.ts";
import type { RequestIdentity } from "../../src/controller/api/request-identity.ts";
import { isBatchedRead } from "../bindings/batched-reads.ts";
import { type Timers, wait } from "../gateway/http/timers.ts";
import type { ControllerDirectory } from "../gateway/quorum/controller-directory.ts";
import { Lane } from "./call-lane.ts";
import { TransferShare } from "./transfer-share.ts";

/**
 * The calls in flight at one controller.
 * - `unverified`: those with a token that no controller has accepted yet. Any client can cause them.
 * - `changes`: they wait for a commit, and share it.
 * - `polls`: reads of the log that wait for the next record. One commit answers all of them.
 * - `pages`: reads that share no call. Each reply can have a megabyte, or more in a record.
 * - `others`: reads in batches, calls with small replies, and the gateway's own calls.
 * - `large`: any call of an owner of large transfers, while these exceed their share of the controller.
 */
export const MAX_IN_FLIGHT = {
  unverified: 8,
  changes: 64,
  polls: 128,
  pages: 8,
  others: 32,
  large: 1,
};
/** A poll beyond the limit returns within this time, also without records, and its client repeats it. */
const SHORT_POLL_MS = 1000;
const MAX_VERIFIED_TOKENS = 10_000;
/** A controller gives these replies only for a valid token. */
const ACCEPTING_REPLIES: ReadonlySet<ApiReply["kind"]> = new Set([
  "authenticated",
  "log",
  "result",
  "token-changed",
  "written",
]);

type LaneName = keyof typeof MAX_IN_FLIGHT;
export type LogRequest = Extract<ApiRequest, { readonly kind: "log" }>;

interface Turn {
  readonly id: number;
  readonly isAbandoned: () => boolean;
}

interface Call extends Turn {
  readonly directory: ControllerDirectory;
}

export class CallLimits {
  readonly #timers: Timers;
  readonly #waitUntil: (work: Promise<unknown>) => void;
  readonly #lanes = new Map<string, Lane>();
  readonly #shares = new Map<number, TransferShare>();
  /** The credentials that a controller has accepted, oldest first. They only select a lane, and grant nothing. */
  readonly #verified = new Set<string>();
  /** From the last reply that has shown it. */
  #highWatermark = 0;

  /** `waitUntil` keeps a call going after its client has disconnected, because the controller still works on it. */
  constructor(timers: Timers, waitUntil: (work: Promise<unknown>) => void) {
    this.#timers = timers;
    this.#waitUntil = waitUntil;
  }

  /** The same directory within the limits. A call that gets no turn in time is rejected, and not sent. */
  around(directory: ControllerDirectory): ControllerDirectory {
    return {
      ...directory,
      call: (id, request, isAbandoned = () => false) => {
        const call = { id, directory, isAbandoned };
        if (request.kind !== "log" || request.maxWaitMs === 0) return this.#call(call, request);
        // Feeds share their calls, which then pass `feed`.
        return request.together === true ? directory.call(id, request) : this.#poll(call, request);
      },
    };
  }

  /** Sends the equal reads of feeds in one call. A feed begins after its permission was checked. */
  async feed(
    id: number,
    reads: readonly [LogRequest, ...LogRequest[]],
    send: (reads: readonly LogRequest[]) => Promise<readonly ApiReply[]>,
  ): Promise<readonly ApiReply[]> {
    const [first] = reads;
    const owner = ownerOf(first, first.sender);
    const call = { id, isAbandoned: () => false };
    const sendCounted = async (sent: readonly LogRequest[]) => {
      const replies = await send(sent);
      for (const reply of replies) {
        this.#learn(null, reply);
        this.#share(id).countReply(owner, reply);
      }
      return replies;
    };
    if (first.fromOffset >= this.#highWatermark) {
      if (this.#mayPoll(id, owner))
        return this.#inLane(call, "polls", owner, () => sendCounted(reads));
      await this.#pause(first);
    }
    const immediate = reads.map((read) => ({ ...read, maxWaitMs: 0 }));
    return this.#withinShare(call, "pages", owner, () => sendCounted(immediate));
  }

  #mayPoll(id: number, owner: string): boolean {
    return !this.#lane(id, "polls").isFull && !this.#takesTurns(id, owner);
  }

  /** All pauses end together, so that feeds then share their calls. */
  #pause({ maxWaitMs }: LogRequest): Promise<void> {
    const leftMs = SHORT_POLL_MS - (this.#timers.nowMs() % SHORT_POLL_MS);
    return wait(this.#timers, Math.min(maxWaitMs, leftMs));
  }

  /** Only a permitted read without any record waits, so that it blocks no other call, and no large reply avoids the limits. */
  async #poll(call: Call, request: LogRequest): Promise<ApiReply> {
    const first = await this.#call(call, { ...request, maxWaitMs: 0 });
    if (first.kind !== "log" || first.records.length + first.raw.length > 0) return first;
    const owner = ownerOf(request, request.sender);
    if (this.#mayPoll(call.id, owner))
      return this.#inLane(call, "polls", owner, () => this.#send(call, request));
    await this.#pause(request);
    return first;
  }

  async #call(call: Call, request: ApiRequest): Promise<ApiReply> {
    const sender = senderOf(request);
    const key = keyOf(sender);
    const owner = ownerOf(request, sender);
    const lane = laneOf(request);
    const send = () => this.#send(call, request);
    if (sender === null) return this.#inLane(call, lane, owner, send);
    const isUnverified = key !== null && !this.#verified.has(key);
    if (lane === "changes")
      await this.#countChange(call, isUnverified ? networkOf(sender.host) : owner, request);
    if (isUnverified) {
      const reply = await this.#inLane(call, "unverified", networkOf(sender.host), async () =>
        this.#verified.has(key) ? null : send(),
      );
      if (reply !== null) return reply;
    }
    if (lane === "changes") return this.#inLane(call, lane, owner, send);
    return this.#withinShare(call, lane, owner, send);
  }

  /** A change can wait long for its commit, so it takes its turn only to be counted. */
  #countChange(call: Turn, owner: string, request: ApiRequest): Promise<void> {
    const count = async () => this.#share(call.id).count(owner, request);
    return this.#takesTurns(call.id, owner) ? this.#afterRest(call, owner, count) : count();
  }

  async #send({ id, directory }: Call, request: ApiRequest): Promise<ApiReply> {
    const reply = await directory.call(id, request);
    const sender = senderOf(request);
    this.#learn(keyOf(sender), reply);
    if (sender !== null) this.#share(id).countReply(ownerOf(request, sender), reply);
    return reply;
  }

  /** The share is checked in the turn of a call, because the replies to earlier calls of a burst can exceed it. */
  async #withinShare<T extends object>(
    call: Turn,
    lane: LaneName,
    owner: string,
    send: () => Promise<T>,
  ): Promise<T> {
    const sendUnlessLarge = async () => (this.#takesTurns(call.id, owner) ? null : send());
    return (
      (await this.#inLane(call, lane, owner, sendUnlessLarge)) ?? this.#afterRest(call, owner, send)
    );
  }

  #takesTurns(id: number, owner: string): boolean {
    const share = this.#share(id);
    return share.hasLargeTransfers(owner) && (share.isExceeded || this.#lane(id, "large").isFull);
  }

  #afterRest<T>(call: Turn, owner: string, send: () => Promise<T>): Promise<T> {
    return this.#inLane(call, "large", owner, async () => {
      await this.#share(call.id).rest();
      if (call.isAbandoned()) throw new Error("Cannot call the controller: the caller has left");
      return send();
    });
  }

  #share(id: number): TransferShare {
    const share = this.#shares.get(id) ?? new TransferShare(this.#timers);
    this.#shares.set(id, share);
    return share;
  }

  #inLane<T>(call: Turn, name: LaneName, owner: string, send: () => Promise<T>): Promise<T> {
    const result = this.#lane(call.id, name).run(owner, call.isAbandoned, send);
    this.#waitUntil(result.catch(() => undefined));
    return result;
  }

  #lane(id: number, name: LaneName): Lane {
    const key = `${id} ${name}`;
    const lane = this.#lanes.get(key) ?? new Lane(MAX_IN_FLIGHT[name], this.#timers);
    this.#lanes.set(key, lane);
    return lane;
  }

  #learn(key: string | null, reply: ApiReply): void {
    if (reply.kind === "log") this.#highWatermark = reply.highWatermark;
    else if (reply.kind === "authenticated") this.#highWatermark = reply.offset + 1;
    if (key === null) return;
    const { kind } = reply;
    if (kind === "unauthenticated") this.#verified.delete(key);
    if (!ACCEPTING_REPLIES.has(kind)) return;
    if (this.#verified.add(key).size <= MAX_VERIFIED_TOKENS) return;
    const [oldest = key] = this.#verified;
    this.#verified.delete(oldest);
  }
}

function laneOf(request: ApiRequest): LaneName {
  const { kind } = request;
  if (kind === "write" || kind === "change-token") return "changes";
  if (kind === "copy") return "pages";
  if (kind !== "read" && kind !== "log" && kind !== "snapshot") return "others";
  return request.sender === null || isBatchedRead(request) ? "others" : "pages";
}

function senderOf(request: ApiRequest): RequestIdentity | null {
  return "sender" in request ? request.sender : null;
}

/** Null for the gateway's own calls, and where authentication is off. */
function keyOf(sender: RequestIdentity | null): string | null {
  const credentials = sender?.credentials ?? null;
  return credentials && `${credentials.tokenId} ${String.fromCharCode(...credentials.secretHash)}`;
}

/** Clients without a token can cause some of the gateway's own calls, so each kind of them has its own turn. */
function ownerOf(request: ApiRequest, sender: RequestIdentity | null): string {
  if (sender !== null) return sender.credentials?.tokenId ?? sender.host;
  if (request.kind !== "read") return request.kind;
  return `${request.read.what} ${request.requiresProgress}`;
}
