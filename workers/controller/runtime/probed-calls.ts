// Takes the measurements for `quorate doctor`: the controller's location, its round trips to the
// other voters, and the time to flush a write. All gateway calls pass through this wrapper, but it
// acts only on a "member" call that asks for a probe. Measuring changes neither the log nor the
// metadata.

import type { Measurements, ProbeRequest } from "../../../src/controller/call-data/probe.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { GatewayReply, Relay } from "../../bindings/controller-rpc.ts";
import { localController } from "../../bindings/controller-stub.ts";
import { hostOf } from "../../bindings/host.ts";
import { realTimers, withDeadline } from "../../bindings/timers.ts";
import type { ControllerContext } from "../platform/controller-context.ts";
import { writeProbe } from "../platform/durable-sql.ts";
import type { GatewayCalls } from "./incoming-calls.ts";

const SAMPLES = 5;
/**
 * The time limit for each kind of measurement. The flushes follow the other kinds, so the gateway
 * has to allow for more than this.
 */
const TIMEOUT_MS = 2000;
/**
 * Callers share a result for this time, so that a client with DESCRIBE cannot keep the disk busy.
 */
const SHARED_MS = 1000;
/**
 * A Durable Object has no API for its location. This page names the data centre that serves a
 * request.
 */
const TRACE_URL = "https://cloudflare.com/cdn-cgi/trace";

/** Generated on first use, because the platform offers no randomness while it loads a module. */
let isolateId: string | undefined;

export class ProbedCalls implements GatewayCalls {
  readonly #context: ControllerContext;
  readonly #calls: GatewayCalls;
  readonly #peers: Relay;
  #shared: { readonly result: Promise<Measurements>; untilMs: number } | null = null;

  constructor(context: ControllerContext, calls: GatewayCalls, peers: Relay) {
    this.#context = context;
    this.#calls = calls;
    this.#peers = peers;
  }

  api(call: ApiRequest): Promise<GatewayReply> {
    if (call.kind !== "member" || call.probe === undefined) return this.#calls.api(call);
    return this.#probe(call, call.probe);
  }

  reads(requests: readonly ApiRequest[]): Promise<readonly GatewayReply[]> {
    return this.#calls.reads(requests);
  }

  async #probe(call: ApiRequest, request: ProbeRequest): Promise<GatewayReply> {
    const receivedMs = Date.now();
    const reply = await this.#calls.api(call);
    if (reply.kind !== "member" || reply.refusal !== null || reply.isRebuilding) return reply;
    const measurements = await this.#sharedMeasurements(request, reply.voterIds);
    return { ...reply, probe: { ...measurements, receivedMs, repliedMs: Date.now() } };
  }

  #sharedMeasurements(request: ProbeRequest, voterIds: readonly number[]): Promise<Measurements> {
    if (this.#shared !== null && Date.now() < this.#shared.untilMs) return this.#shared.result;
    const result = this.#measure(request, voterIds).finally(() => {
      shared.untilMs = Date.now() + SHARED_MS;
    });
    const shared = { result, untilMs: Number.POSITIVE_INFINITY };
    this.#shared = shared;
    return result;
  }

  async #measure({ locates }: ProbeRequest, voterIds: readonly number[]): Promise<Measurements> {
    const others = voterIds.filter((id) => id !== this.#context.controllerId);
    const [location, roundTrips] = await Promise.all([
      locates ? readLocation() : null,
      Promise.all(
        others.map(async (id) => ({ controllerId: id, ms: await this.#measureRoundTrip(id) })),
      ),
    ]);
    // Measure this last. The output gate holds calls until earlier writes are durable, so these
    // writes would inflate the round trips.
    const flushMs = await this.#measureFlush();
    isolateId ??= crypto.randomUUID();
    const host = hostOf(this.#context.env);
    const networkWarnings = host.kind === "machine" ? host.networkWarnings : null;
    return { isolateId, location, roundTrips, flushMs, networkWarnings };
  }

  /**
   * Returns the fastest round trip to a voter in ms, or null if it does not reply. We send empty
   * batches of reads, which cause no work for its node.
   */
  async #measureRoundTrip(id: number): Promise<number | null> {
    const durations: number[] = [];
    const { env } = this.#context;
    const sampleCalls = async (): Promise<void> => {
      const stub = hostOf(env).kind === "machine" ? null : localController(env, id);
      await sample(durations, () =>
        stub === null ? this.#peers.relay(id, { method: "reads", requests: [] }) : stub.reads([]),
      );
    };
    // If a call fails or times out, use the samples that we already have.
    await withDeadline(realTimers, TIMEOUT_MS, sampleCalls()).catch(() => undefined);
    return durations.length === 0 ? null : Math.min(...durations);
  }

  async #measureFlush(): Promise<number> {
    const durations: number[] = [];
    const { ctx, controllerId } = this.#context;
    await ctx.storage.sync();
    await sample(durations, () => writeProbe(ctx.storage, controllerId));
    return durations.sort((a, b) => a - b)[Math.floor(durations.length / 2)] ?? 0;
  }
}

/** Runs an action up to `SAMPLES` times or until the timeout, and appends each duration in ms. */
async function sample(durations: number[], run: () => Promise<unknown>): Promise<void> {
  const endMs = Date.now() + TIMEOUT_MS;
  do {
    const startMs = Date.now();
    await run();
    durations.push(Math.max(Date.now() - startMs, 0));
  } while (durations.length < SAMPLES && Date.now() < endMs);
}

async function readLocation(): Promise<string | null> {
  try {
    const response = await fetch(TRACE_URL, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return /^colo=(\w{3,8})$/m.exec(await response.text())?.[1] ?? null;
  } catch {
    return null;
  }
}
