// How the gateway process of `quorate controller` reaches the process of its controller (`workers/machine/call-entrypoint.ts`).

import type { ApiReply, ApiRequest } from "../../src/controller/call-table.ts";
import { isCoalescedLogRead } from "../bindings/batched-reads.ts";
import type { ControllerProcess, ControllerRpc, RelayedCall } from "../bindings/controller-rpc.ts";
import type { MachineGatewayHost } from "../bindings/host.ts";
import { realTimers, wait, withDeadline } from "../bindings/timers.ts";
import { executionContext } from "../bindings/wait-until.ts";
import { withSecret } from "../gateway/auth/bearer.ts";
import { batchingCalls } from "../gateway/directory/durable-object-directory.ts";
import type { GatewayOptions } from "../gateway/entry/serve.ts";
import type { ControllerDirectory } from "../gateway/quorum/controller-directory.ts";
import { CallLimits, type LogRequest } from "./call-limits.ts";

/** The controller itself updates the list of the others as often. */
const FRESH_MS = 1000;
const TIMEOUT_MS = 5000;
const POLL_MS = 2;

const waitUntil = (work: Promise<unknown>): void => executionContext.waitUntil?.(work);
const limits = new CallLimits(realTimers, waitUntil);
let known = { ids: [] as readonly number[], sinceMs: 0 };
/** The last question of `isRunning`. Its result is null while it is pending. */
let question = { result: false as boolean | null, askedMs: 0 };

export function linkedGateway(host: MachineGatewayHost): GatewayOptions {
  return {
    hasRegistry: false,
    directoryOf: () => linkedDirectory(host),
    isRunning: () => isRunning(host.process),
  };
}

/** The controllers that the process knows, within the limits on calls. */
function linkedDirectory(host: MachineGatewayHost): ControllerDirectory {
  const call = batchingCalls((id) => linkedStub(host, id));
  return limits.around({ ids: () => known.ids, nearestId: host.controllerId, call });
}

function linkedStub(
  { process, controllerId: ownId }: MachineGatewayHost,
  id: number,
): Omit<ControllerRpc, "fetch"> {
  const prepared = (request: unknown): unknown => (id === ownId ? request : withSecret(request));
  const send = async (call: RelayedCall): Promise<unknown> => {
    const result = await process.call(id, call).catch((error: unknown) => {
      known.sinceMs = 0;
      throw error;
    });
    known = { ids: result.controllerIds, sinceMs: Date.now() };
    if ("error" in result) throw new Error(result.error);
    return result.reply;
  };
  const reads = (requests: readonly unknown[]) =>
    send({ method: "reads", requests: requests.map(prepared) }) as Promise<ApiReply[]>;
  return {
    api: (request) => send({ method: "api", request: prepared(request) }),
    reads: (requests) =>
      isCoalescedLogRead(requests[0] as ApiRequest)
        ? limits.feed(id, requests as [LogRequest], reads)
        : reads(requests),
  };
}

/** Whether the process has responded within the last second. Asks it if necessary, once for all requests. */
function isRunning(process: ControllerProcess): true | Promise<boolean> {
  return Math.abs(Date.now() - known.sinceMs) < FRESH_MS || ask(process);
}

/** A request polls for the result, because the promise of another request would resume it in the wrong context. */
async function ask(process: ControllerProcess): Promise<boolean> {
  const isPending = ({ result, askedMs }: typeof question): boolean =>
    result === null && Math.abs(Date.now() - askedMs) < TIMEOUT_MS;
  if (isPending(question)) {
    const shared = question;
    for (let pauseMs = POLL_MS; isPending(shared); pauseMs = Math.min(2 * pauseMs, FRESH_MS))
      await wait(realTimers, pauseMs);
    return shared.result === true;
  }
  const own: typeof question = { result: null, askedMs: Date.now() };
  question = own;
  const asked = withDeadline(realTimers, TIMEOUT_MS, process.controllerIds()).then(
    (ids) => {
      known = { ids, sinceMs: Date.now() };
      own.result = true;
    },
    () => {
      own.result = false;
    },
  );
  waitUntil(asked);
  await asked;
  return own.result === true;
}
