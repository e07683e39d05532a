// The transport that calls controllers as Durable Objects, on Cloudflare and under `quorate start`.
// Frequent reads are sent in batches, and every other request gets its own RPC call.

import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import {
  isBatchedRead,
  isCoalescedLogRead,
  lacksOffset,
  sharedQueryOf,
} from "../../bindings/batched-reads.ts";
import { registryOf } from "../../bindings/cluster-env.ts";
import { type ClusterRecord, SCOPE } from "../../bindings/cluster-record.ts";
import type { ControllerRpc, GatewayReply } from "../../bindings/controller-rpc.ts";
import { controllerStub, deployedIds } from "../../bindings/controller-stub.ts";
import type { Env } from "../../bindings/env.ts";
import { hostOf } from "../../bindings/host.ts";
import { distanceKm } from "../../bindings/region-distance.ts";
import { realTimers, wait } from "../../bindings/timers.ts";
import { learnVoters } from "../../bindings/voter-view.ts";
import type { WaitUntil } from "../../bindings/wait-until.ts";
import type { ControllerTransport } from "../quorum/controller-transport.ts";
import { controllerHostOf } from "./controller-host.ts";
import { LogReadCoalescer } from "./log-read-coalescer.ts";
import type { BatchingOptions } from "./read-batch.ts";
import { ReadBatcher } from "./read-batcher.ts";

/** A new stub of a controller for each call: a stub that failed may stay broken. */
type StubOf = (id: number) => Omit<ControllerRpc, "fetch">;

/** The reads that are sent to one controller in batches. */
interface BatchedReads {
  readonly metadata: ReadBatcher<ApiRequest, GatewayReply>;
  readonly log: LogReadCoalescer<ApiRequest, GatewayReply>;
}

function batchedReads(stubOf: StubOf, id: number, waitUntil: WaitUntil): BatchedReads {
  const options: BatchingOptions<ApiRequest, GatewayReply> = {
    nowMs: Date.now,
    wait: (ms) => wait(realTimers, ms),
    waitUntil,
    send: (reads) => stubOf(id).reads(reads),
  };
  return { metadata: new ReadBatcher(options), log: new LogReadCoalescer(options) };
}

/** Returns the function that calls a controller through its stubs. */
export function batchingCalls(
  stubOf: StubOf,
  waitUntil: WaitUntil,
): (id: number, request: ApiRequest) => Promise<GatewayReply> {
  const readsByController = new Map<number, BatchedReads>();
  const readsOf = (id: number): BatchedReads => {
    const known = readsByController.get(id) ?? batchedReads(stubOf, id, waitUntil);
    readsByController.set(id, known);
    return known;
  };
  return async (id, request) => {
    if (isBatchedRead(request)) {
      // A read that waited for an offset would delay the replies to all others in the call.
      const reply = await readsOf(id).metadata.read({ ...request, waits: false });
      if (!lacksOffset(reply, request)) return reply;
    } else if (isCoalescedLogRead(request)) {
      return readsOf(id).log.read(sharedQueryOf(request), request);
    }
    return await stubOf(id).api(request);
  };
}

/** What the registry's record of a cluster adds to its transport. */
function recordedFacts(
  env: Env,
  record: ClusterRecord,
  waitUntil: WaitUntil,
): Pick<ControllerTransport, "distanceKm" | "recordedClusterId" | "recordClusterId"> {
  let isRecorded = record.clusterId !== undefined;
  const send = async (id: string) => registryOf(env).recordClusterId(record.name, record.key, id);
  return {
    distanceKm: (id, region) => distanceKm(record, id, region),
    recordedClusterId: record.clusterId,
    recordClusterId(clusterId) {
      // If the call fails, the next new isolate reads the ID again, and tries again.
      if (!isRecorded) waitUntil(send(clusterId).catch(() => undefined));
      isRecorded = true;
    },
  };
}

/**
 * Returns the transport for a cluster. It calls only the voters that this isolate knows of, and
 * learns of changes from their replies (`voter-view.ts`).
 */
export function transportOf(env: Env, waitUntil: WaitUntil): ControllerTransport {
  const stubOf: StubOf = (id) => {
    const stub = controllerStub(env, id);
    if (stub === null) throw new Error(`Cannot call controller ${id}: it is not deployed`);
    return stub;
  };
  const send = batchingCalls(stubOf, waitUntil);
  const record = env[SCOPE]?.record;
  const wasFormatted = record != null && !record.isUnformatted;
  // The controllers of a deleted cluster look empty too, and our record may be older than theirs.
  const deletedIds = new Set<number>();
  return {
    ...(record && recordedFacts(env, record, waitUntil)),
    host: controllerHostOf(env),
    expectsStorage: () => wasFormatted && !deployedIds(env).some((id) => deletedIds.has(id)),
    isSingleProcess: hostOf(env).kind === "single-process",
    ids: () => deployedIds(env),
    call: async (id: number, request: ApiRequest): Promise<GatewayReply> => {
      if (env[SCOPE]?.record === null) return { kind: "not-formatted", isAbsent: true };
      // Never call an unknown ID, because that would create a Durable Object.
      if (!deployedIds(env).includes(id)) return { kind: "not-controller", leaderId: -1, epoch: 0 };
      const reply = await send(id, request);
      learnVoters(reply.view, env);
      if (env[SCOPE] !== undefined && reply.isAbsent) env[SCOPE].isStale = true;
      if (reply.isDeleted) deletedIds.add(id);
      else deletedIds.delete(id);
      return reply;
    },
  };
}
