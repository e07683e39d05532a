// Calls the controllers of this deployment: frequent reads in batches, everything else in calls of its own.

import type { ApiReply, ApiRequest } from "../../src/controller/call-table.ts";
import { isBatchedRead, isCoalescedLogRead, lacksOffset } from "../bindings/batched-reads.ts";
import { controllerStub, deployedIds } from "../bindings/controller-stub.ts";
import type { ControllerRpc, Env } from "../bindings/env.ts";
import { learnVoters, type WithView } from "../bindings/voter-view.ts";
import { executionContext } from "../bindings/wait-until.ts";
import type { ControllerDirectory } from "../gateway/quorum/controller-directory.ts";
import { controllerHostOf } from "./controller-host.ts";
import { linkedDirectory, linkedStub } from "./controller-link.ts";
import { LogReadCoalescer } from "./log-read-coalescer.ts";
import type { BatchingOptions } from "./read-batch.ts";
import { ReadBatcher } from "./read-batcher.ts";

function stubOf(env: Env, id: number): Omit<ControllerRpc, "fetch"> {
  const stub = linkedStub(env, id) ?? controllerStub(env, id);
  if (stub !== null) return stub;
  throw new Error(`Cannot call controller ${id}: it is not deployed`);
}

/** The reads that are sent to one controller in batches. */
interface BatchedReads {
  readonly metadata: ReadBatcher<ApiRequest, ApiReply>;
  readonly log: LogReadCoalescer<ApiRequest, ApiReply>;
}

function batchedReads(env: Env, id: number): BatchedReads {
  const options: BatchingOptions<ApiRequest, ApiReply> = {
    nowMs: Date.now,
    waitUntil: (work) => executionContext.waitUntil?.(work),
    send: async (reads) => (await stubOf(env, id).reads(reads)) as readonly ApiReply[],
  };
  const log = new LogReadCoalescer({ ...options, wait: (ms) => scheduler.wait(ms) });
  return { metadata: new ReadBatcher(options), log };
}

/** The voters of a deployment, as far as this isolate knows them (`voter-view.ts`). */
export function directoryOf(env: Env): ControllerDirectory {
  const directory = batchingDirectory(env);
  return env.PROCESS_OF_CONTROLLER === undefined ? directory : linkedDirectory(directory);
}

function batchingDirectory(env: Env): ControllerDirectory {
  const readsByController = new Map<number, BatchedReads>();
  const readsOf = (id: number): BatchedReads => {
    const known = readsByController.get(id) ?? batchedReads(env, id);
    readsByController.set(id, known);
    return known;
  };
  const send = async (id: number, request: ApiRequest): Promise<ApiReply> => {
    if (isBatchedRead(request)) {
      // A read that waited for an offset would delay the replies to all others in the call.
      const reply = await readsOf(id).metadata.read({ ...request, waits: false });
      if (!lacksOffset(reply, request)) return reply;
    } else if (isCoalescedLogRead(request)) {
      return readsOf(id).log.read(JSON.stringify({ ...request, sender: null }), request);
    }
    // A new stub for each call: a stub that failed may stay broken.
    return (await stubOf(env, id).api(request)) as ApiReply;
  };
  const isHosted = env.PROCESS_OF_CONTROLLER === undefined;
  return {
    host: controllerHostOf(env),
    isSingleProcess: env.IS_SINGLE_PROCESS !== undefined,
    ids: () => deployedIds(env),
    nearestId: env.CONTROLLER_ID === undefined ? null : Number(env.CONTROLLER_ID),
    call: async (id: number, request: ApiRequest): Promise<ApiReply> => {
      if (env.CLUSTER?.record === null) return { kind: "not-formatted" };
      // A call would create the object of any other id.
      if (isHosted && !deployedIds(env).includes(id))
        return { kind: "not-controller", leaderId: -1, epoch: 0 };
      const reply = await send(id, request);
      learnVoters((reply as WithView).view, env);
      if (env.CLUSTER !== undefined && "isAbsent" in reply) env.CLUSTER.isStale = true;
      return reply;
    },
  };
}
