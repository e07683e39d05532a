// Bounds the calls that a gateway in a process of its own has in flight at each controller. workerd runs everything that it has
// read before it reads the next message of a voter, so this bound is what keeps HTTP clients from delaying the quorum.

import { networkOf } from "../../src/base/ip-address.ts";
import type { ApiReply, ApiRequest } from "../../src/controller/api/api.ts";
import type { RequestIdentity } from "../../src/controller/api/request-identity.ts";
import { FairQueue } from "../../src/limits/fair-queue.ts";
import { type Timers, wait } from "../gateway/http/timers.ts";
import type { ControllerDirectory } from "../gateway/quorum/controller-directory.ts";

/**
 * The calls in flight at one controller.
 * - `unverified`: those with a token that no controller has accepted yet. Any client can cause them.
 * - `changes`: they wait for a commit, and share it.
 * - `polls`: reads of the log that wait for the next record. One commit answers all of them.
 * - `others`: reads, and the gateway's own calls.
 */
export const MAX_IN_FLIGHT = { unverified: 8, changes: 64, polls: 128, others: 32 };
/** As long as a request looks for the active controller. */
const MAX_WAIT_MS = 5000;
/** More than the front has connections. Only calls that were given up can exceed it. */
const MAX_WAITING = 4096;
/** The platform can drop a request without notice, so a call counts for this long at most. It is longer than any poll. */
const MAX_CALL_MS = 120_000;
/** A poll beyond the limit returns no records after this time, and its client repeats it. */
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
type LogRequest = Extract<ApiRequest, { readonly kind: "log" }>;

interface Call {
  readonly id: number;
  readonly directory: ControllerDirectory;
  readonly isAbandoned: () => boolean;
}

interface Waiter {
  readonly turn: PromiseWithResolvers<void>;
  readonly isAbandoned: () => boolean;
  isLate: boolean;
  startedMs: number;
}

/** A number of calls in flight. The owners of further ones take turns. */
class Lane {
  readonly #size: number;
  readonly #timers: Timers;
  readonly #running = new Set<Waiter>();
  readonly #waiting = new FairQueue<Waiter>(1);

  constructor(size: number, timers: Timers) {
    this.#size = size;
    this.#timers = timers;
  }

  get isFull(): boolean {
    return this.#running.size >= this.#size;
  }

  /** Rejects without a call of `send` if the turn does not come in time. */
  async run<T>(owner: string, isAbandoned: () => boolean, send: () => Promise<T>): Promise<T> {
    const turn = Promise.withResolvers<void>();
    const waiter: Waiter = { turn, isAbandoned, isLate: false, startedMs: 0 };
    if (this.#waiting.size >= MAX_WAITING) this.#waiting.remove(({ isLate }) => isLate);
    if (this.#waiting.size >= MAX_WAITING) throw overloaded();
    this.#waiting.add(owner, waiter);
    this.#advance();
    try {
      if (!this.#running.has(waiter)) await this.#awaitTurn(waiter);
      return await send();
    } finally {
      this.#running.delete(waiter);
      this.#advance();
    }
  }

  async #awaitTurn(waiter: Waiter): Promise<void> {
    const cancel = this.#timers.after(MAX_WAIT_MS, waiter.turn.resolve);
    await waiter.turn.promise;
    cancel();
    waiter.isLate = !this.#running.has(waiter);
    if (waiter.isLate) throw overloaded();
  }

  #advance(): void {
    const nowMs = this.#timers.nowMs();
    for (const oldest of this.#running) {
      if (nowMs - oldest.startedMs < MAX_CALL_MS) break;
      this.#running.delete(oldest);
    }
    while (!this.isFull) {
      const next = this.#waiting.take();
      if (next === null) return;
      const { item: waiter, share } = next;
      waiter.turn.resolve();
      if (waiter.isLate || waiter.isAbandoned()) continue;
      share.spent += 1;
      waiter.startedMs = nowMs;
      this.#running.add(waiter);
    }
  }
}

export class CallLimits {
  readonly #timers: Timers;
  readonly #waitUntil: (work: Promise<unknown>) => void;
  readonly #lanes = new Map<string, Lane>();
  /** The credentials that a controller has accepted, oldest first. They only select a lane, and grant nothing. */
  readonly #verified = new Set<string>();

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
        // A feed begins after its permission was checked, and shares its calls with other feeds.
        return request.together === true ? directory.call(id, request) : this.#poll(call, request);
      },
    };
  }

  /** Only a permitted read without any record waits, so that it blocks no other call, and no large reply avoids the limits. */
  async #poll(call: Call, request: LogRequest): Promise<ApiReply> {
    const first = await this.#call(call, { ...request, maxWaitMs: 0 });
    if (first.kind !== "log" || first.records.length + first.raw.length > 0) return first;
    if (!this.#lane(call.id, "polls").isFull)
      return this.#inLane(call, "polls", "", () => call.directory.call(call.id, request));
    await wait(this.#timers, Math.min(request.maxWaitMs, SHORT_POLL_MS));
    return first;
  }

  async #call(call: Call, request: ApiRequest): Promise<ApiReply> {
    const sender = "sender" in request ? request.sender : null;
    const key = keyOf(sender);
    const send = async (): Promise<ApiReply> => {
      const reply = await call.directory.call(call.id, request);
      if (key !== null) this.#learn(key, reply);
      return reply;
    };
    if (sender !== null && key !== null && !this.#verified.has(key)) {
      const reply = await this.#inLane(call, "unverified", networkOf(sender.host), async () =>
        this.#verified.has(key) ? null : send(),
      );
      if (reply !== null) return reply;
    }
    const lane = request.kind === "write" || request.kind === "change-token" ? "changes" : "others";
    return this.#inLane(call, lane, ownerOf(request, sender), send);
  }

  #inLane<T>(call: Call, name: LaneName, owner: string, send: () => Promise<T>): Promise<T> {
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

  #learn(key: string, { kind }: ApiReply): void {
    if (kind === "unauthenticated") this.#verified.delete(key);
    if (!ACCEPTING_REPLIES.has(kind)) return;
    if (this.#verified.add(key).size <= MAX_VERIFIED_TOKENS) return;
    const [oldest = key] = this.#verified;
    this.#verified.delete(oldest);
  }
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

function overloaded(): Error {
  return new Error("Cannot call the controller: too many calls are waiting");
}
