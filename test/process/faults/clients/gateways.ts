/** The choice of a gateway and the failures of connections, for HTTP clients and subscribers. */

import type { Prng } from "../../../../src/base/prng.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import type { Quorate } from "../../../harness/quorate.ts";
import type { AttemptEnd } from "../checks/exchanges.ts";

const RESTART_TIMEOUT_MS = 60_000;

/** The id of a process that is not dead, if possible not `failedId`. It may be frozen. */
export async function drawGateway(
  quorate: Quorate,
  prng: Prng,
  failedId?: number,
): Promise<number> {
  const { id } = await waitUntil("a controller runs", RESTART_TIMEOUT_MS, () => {
    const alive = quorate.controllers.filter(({ pid }) => pid !== null);
    prng.shuffle(alive);
    return alive.find(({ id }) => id !== failedId) ?? alive[0];
  });
  return id;
}

/** The URL of a path below the cluster at the gateway of a controller. */
export function urlOf(quorate: Quorate, controllerId: number, path: string): string {
  return `${quorate.controller(controllerId).baseUrl}/kafka/v3/clusters/${quorate.clusterId}${path}`;
}

/** Classifies an error of `fetch`. */
export function failureOf(error: unknown): AttemptEnd {
  const { cause, message } = error as Error & { cause?: { code?: string; message?: string } };
  if (cause?.code === "ECONNREFUSED") return { kind: "refused" };
  return { kind: "broken", reason: cause?.message ?? message };
}
