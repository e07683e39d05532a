// Calls the controllers of this deployment: frequent reads as text and in batches, everything else as objects.

import type { ApiReply, ApiRequest } from "../../src/controller/api/api.ts";
import { controllerStub, hasController } from "../bindings/controller-stub.ts";
import { type ControllerStub, type Env, MAX_CONTROLLER_ID } from "../bindings/env.ts";
import { controllerCount } from "../bindings/placement.ts";
import {
  encodeLogRead,
  encodeRead,
  isTextLogRead,
  isTextRead,
  joinReads,
  lacksOffset,
  ReplyDecoder,
  splitReplies,
} from "../bindings/text-codec.ts";
import { executionContext } from "../bindings/wait-until.ts";
import type { ControllerDirectory } from "../gateway/quorum/controller-directory.ts";
import { isGateOpen, openGate } from "./creation-gate.ts";
import { LogReadCoalescer } from "./log-read-coalescer.ts";
import type { BatchingOptions } from "./read-batch.ts";
import { ReadBatcher } from "./read-batcher.ts";

const decoder = new ReplyDecoder();

function stubOf(env: Env, id: number): ControllerStub {
  const stub = controllerStub(env, id);
  if (stub === null) throw new Error(`Cannot call controller ${id}: it is not deployed`);
  return stub;
}

/** The reads that are sent to one controller as text. */
interface TextReads {
  readonly metadata: ReadBatcher;
  readonly log: LogReadCoalescer;
}

function textReads(env: Env, id: number): TextReads {
  const options: BatchingOptions = {
    nowMs: Date.now,
    waitUntil: (work) => executionContext.waitUntil?.(work),
    send: async (lines) => splitReplies(await stubOf(env, id).read(joinReads(lines))),
  };
  const log = new LogReadCoalescer({ ...options, wait: (ms) => scheduler.wait(ms) });
  return { metadata: new ReadBatcher(options), log };
}

/** The controllers that the bindings of a deployment name. */
export function directoryOf(env: Env): ControllerDirectory {
  const readsByController = new Map<number, TextReads>();
  const readsOf = (id: number): TextReads => {
    const known = readsByController.get(id) ?? textReads(env, id);
    readsByController.set(id, known);
    return known;
  };
  return {
    ids: () => {
      // A call would create an object that does not exist, so the number of controllers comes from the configuration.
      const count = env.CONTROLLER_ID === undefined ? controllerCount(env) : MAX_CONTROLLER_ID;
      const ids = Array.from({ length: count }, (_, index) => index + 1);
      return ids.filter((id) => hasController(env, id));
    },
    nearestId: env.CONTROLLER_ID === undefined ? null : Number(env.CONTROLLER_ID),
    beginCreation: () => openGate(env),
    call: async (id: number, request: ApiRequest): Promise<ApiReply> => {
      const isOpen = isGateOpen(env);
      if (isOpen !== true && !(await isOpen)) return { kind: "not-formatted" };
      if (isTextRead(request)) {
        const reply = decoder.decode(await readsOf(id).metadata.read(encodeRead(request)));
        if (!lacksOffset(reply, request)) return reply;
      } else if (isTextLogRead(request)) {
        return decoder.decode(await readsOf(id).log.read(encodeLogRead(request)));
      }
      // A new stub for each call: a stub that failed may stay broken.
      return (await stubOf(env, id).api(request)) as ApiReply;
    },
  };
}
