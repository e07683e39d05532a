/** Checks within a short time whether a majority confirms an active controller whose changes make progress. */

import type { ApiReply, ApiRequest } from "../../../src/controller/api/api.ts";
import type { OffsetAndEpoch } from "../../../src/controller/api/offset-and-epoch.ts";
import { type Timers, wait } from "../http/timers.ts";
import type { ControllerDirectory } from "./controller-directory.ts";

type Readiness =
  | {
      readonly kind: "ready";
      readonly clusterId: string;
      readonly controllerId: number;
      readonly asOf: OffsetAndEpoch;
    }
  | { readonly kind: "not-formatted" }
  | { readonly kind: "stalled"; readonly reason: string }
  | { readonly kind: "no-majority" };

/** Less than the 2 s for which load balancers wait, and longer than an election takes. */
const TIMEOUT_MS = 1500;
const RETRY_INTERVAL_MS = 50;

const PROBE: ApiRequest = {
  kind: "read",
  sender: null,
  read: { what: "cluster" },
  requiresProgress: true,
};

/**
 * Asks all controllers in parallel, and repeatedly those that do not lead, so that a hanging controller does not delay the
 * result.
 */
export function readiness(directory: ControllerDirectory, timers: Timers): Promise<Readiness> {
  const ids = directory.ids();
  const unformatted = new Set<number>();
  const latest = new Map<number, ApiReply | null>();
  let found: Readiness | null = null;
  return new Promise((resolve) => {
    const end = (readiness: Readiness): void => {
      found = readiness;
      cancel();
      resolve(readiness);
    };
    const cancel = timers.after(TIMEOUT_MS, () =>
      end(
        [...latest.values()].find((reply) => reply?.kind === "stalled") ?? { kind: "no-majority" },
      ),
    );
    const learn = (id: number, reply: ApiReply | null): void => {
      latest.set(id, reply);
      const ready = reply === null ? null : readinessOf(reply);
      if (ready !== null) end(ready);
      else if (reply?.kind !== "not-formatted") unformatted.delete(id);
      else if (unformatted.add(id).size === ids.length) end({ kind: "not-formatted" });
    };
    const ask = async (id: number): Promise<void> => {
      while (found === null) {
        const reply = await directory.call(id, PROBE).catch(() => null);
        if (found !== null) return;
        learn(id, reply);
        await wait(timers, RETRY_INTERVAL_MS);
      }
    };
    for (const id of ids) void ask(id);
  });
}

function readinessOf(reply: ApiReply): Readiness | null {
  if (reply.kind !== "result" || reply.result.what !== "cluster") return null;
  const { offset, epoch, result } = reply;
  return {
    kind: "ready",
    clusterId: result.clusterId,
    controllerId: result.controllerId,
    asOf: { offset, epoch },
  };
}
