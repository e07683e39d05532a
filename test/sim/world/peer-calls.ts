/** Calls between controllers, as the platform carries them: answered, failed or lost. */

import type { NodeEffect } from "../../../src/controller/node/node-event.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import {
  decodeResponse,
  readRequest,
  readRequestBody,
} from "../../../src/protocol/request-frame.ts";
import { WRONG_HOST } from "../voters/own-format.ts";
import type { ControllerInstance } from "./controller-instance.ts";
import type { World } from "./world.ts";

type PeerCallEffect = Extract<NodeEffect, { kind: "peer-call" }>;

interface Call {
  readonly caller: ControllerInstance;
  readonly to: number;
  readonly correlationId: number;
  readonly deadlineMs: number;
  settled: boolean;
}

/** A request that arrived. It may arrive twice. */
interface ReceivedRequest {
  readonly call: Call;
  readonly request: Uint8Array;
}

/** The pending calls of one instance, oldest first. */
interface OpenCalls {
  readonly calls: Map<number, Call>;
  isMonitored: boolean;
}

const FORGED_CALL_ID = -1;

export class PeerCalls {
  readonly #world: World;
  readonly #open = new Map<ControllerInstance, OpenCalls>();
  /** Requests that wait for a response. */
  readonly #received = new Map<number, ReceivedRequest>();
  #callId = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Number of calls in flight of an instance. */
  openCalls(instance: ControllerInstance): number {
    return this.#open.get(instance)?.calls.size ?? 0;
  }

  call(caller: ControllerInstance, effect: PeerCallEffect): void {
    const { scheduler, network } = this.#world;
    const { correlationId, bytes } = effect;
    const to = this.#receiverOf(effect);
    const call: Call = {
      caller,
      to,
      correlationId,
      deadlineMs: scheduler.nowMs + effect.timeoutMs,
      settled: false,
    };
    this.#remember(call);
    if (isVote(bytes)) this.#noteOwnVote(caller, bytes);
    const from = caller.host.id;
    const cut = network.cutBetween(from, to);
    if (cut === "refusing") this.#fail(call, network.delayMs(from, to), "cut");
    if (cut !== null || this.#world.shouldInject("loss")) return;
    this.#send(call, bytes);
    if (this.#world.shouldInject("duplicate")) this.#send(call, bytes);
  }

  /**
   * Where the voters change, a call reaches the address that it names; 0 for none. So does a call
   * without a voter's ID, by which a controller checks that it still has its address.
   */
  #receiverOf({ voterId, endpoint }: PeerCallEffect): number {
    const { plan, document } = this.#world;
    if (endpoint?.host === WRONG_HOST) return 0;
    if (plan.voterChanges === undefined && voterId >= 0) return voterId;
    return document.controllers.find(({ host }) => host === endpoint?.host)?.id ?? 0;
  }

  /** Delivers a request that no controller has sent. Its response is dropped. */
  forge(to: number, bytes: Uint8Array): void {
    const callee = this.#world.calleeAt(to, "a peer");
    callee?.host.deliver(callee, { kind: "peer-request", callId: FORGED_CALL_ID, bytes });
  }

  /** The caller of a pending call; 0 when it is not pending. */
  callerOf(callId: number): number {
    return this.#received.get(callId)?.call.caller.host.id ?? 0;
  }

  /** A controller responds to a request. */
  reply(callee: ControllerInstance, callId: number, bytes: Uint8Array): void {
    if (callId === FORGED_CALL_ID) return;
    const requested = this.#received.get(callId);
    if (requested === undefined) {
      this.#world.stop(
        "one-response-per-request",
        `controller ${callee.host.id} answers call ${callId} twice`,
      );
    }
    const { call, request } = requested;
    if (isVote(request)) this.#noteVote(callee, request, bytes);
    this.#received.delete(callId);
    callee.onEnd.delete(requested);
    const { network, scheduler } = this.#world;
    const from = callee.host.id;
    const to = call.caller.host.id;
    const delayMs = network.delayMs(from, to);
    if (network.cutBetween(from, to) !== null || this.#world.shouldInject("loss")) return;
    if (bytes.length === 0) this.#fail(call, delayMs, "empty");
    else if (this.#world.shouldInject("appliedButFailed")) this.#fail(call, delayMs, "applied");
    else {
      const { correlationId } = call;
      scheduler.after(delayMs, () => {
        if (this.#settle(call)) {
          call.caller.host.deliver(call.caller, { kind: "peer-response", correlationId, bytes });
        }
      });
    }
  }

  #noteOwnVote(candidate: ControllerInstance, request: Uint8Array): void {
    const vote = readVote(request);
    if (!vote.preVote)
      this.#world.checker.voted(candidate.host, vote.replicaEpoch, candidate.host.id);
  }

  #noteVote(voter: ControllerInstance, request: Uint8Array, response: Uint8Array): void {
    const { version, preVote, replicaEpoch, replicaId } = readVote(request);
    if (preVote || response.length === 0) return;
    const { body } = decodeResponse("vote", version, response);
    if (body.topics[0]?.partitions[0]?.voteGranted !== true) return;
    this.#world.checker.voted(voter.host, replicaEpoch, replicaId);
  }

  #send(call: Call, bytes: Uint8Array): void {
    const world = this.#world;
    const from = call.caller.host.id;
    const sentMs = world.scheduler.nowMs;
    world.scheduler.after(world.network.delayMs(from, call.to), () => {
      // A controller without a format document calls the sender that a request names, which may be
      // forged.
      const exists = world.hosts.some(({ id }) => id === call.to);
      // Only a machine calls its own address, and a machine has no stale instance.
      const own = call.to === from && !call.caller.ended ? call.caller : null;
      const isReachable = exists && !world.parking.isLinkEnded(world.host(call.to), sentMs);
      const callee = call.to === from || !isReachable ? own : world.calleeAt(call.to, "a peer");
      if (callee === null) {
        this.#fail(call, world.network.delayMs(call.to, from), "down");
        return;
      }
      const callId = this.#callId++;
      const requested = { call, request: bytes };
      this.#received.set(callId, requested);
      // When the callee dies, its pending calls fail at once: this is how a follower notices the
      // death of the leader.
      callee.onEnd.set(requested, () => {
        this.#received.delete(callId);
        if (world.network.cutBetween(call.to, from) !== null || world.shouldInject("loss")) return;
        this.#fail(call, world.network.delayMs(call.to, from), "lost");
      });
      callee.host.deliver(callee, { kind: "peer-request", callId, bytes });
    });
  }

  #fail(call: Call, delayMs: number, reason: string): void {
    const { correlationId, caller } = call;
    this.#world.scheduler.after(delayMs, () => {
      if (this.#settle(call)) {
        caller.host.deliver(caller, { kind: "peer-failure", correlationId, reason });
      }
    });
  }

  #settle(call: Call): boolean {
    if (call.settled) return false;
    call.settled = true;
    this.#open.get(call.caller)?.calls.delete(call.correlationId);
    return !call.caller.ended;
  }

  #remember(call: Call): void {
    let open = this.#open.get(call.caller);
    if (open === undefined) {
      open = { calls: new Map(), isMonitored: false };
      this.#open.set(call.caller, open);
      call.caller.onEnd.set(this, () => this.#open.delete(call.caller));
    }
    open.calls.set(call.correlationId, call);
    if (!open.isMonitored) this.#monitor(open, call.deadlineMs);
  }

  /** All calls have the same timeout, so the oldest one is the next to expire. */
  #monitor(open: OpenCalls, atMs: number): void {
    open.isMonitored = true;
    this.#world.scheduler.at(atMs, () => {
      open.isMonitored = false;
      for (const call of open.calls.values()) {
        if (call.deadlineMs > this.#world.scheduler.nowMs) {
          this.#monitor(open, call.deadlineMs);
          return;
        }
        this.#fail(call, 0, "timeout");
      }
    });
  }
}

function isVote(request: Uint8Array): boolean {
  return (request[0] ?? 0) === 0 && request[1] === APIS.vote.key;
}

function readVote(request: Uint8Array) {
  const frame = readRequest(request);
  const partition = readRequestBody("vote", frame).topics[0]?.partitions[0];
  if (partition === undefined) throw new Error("a vote without a partition");
  return { version: frame.version, ...partition };
}
