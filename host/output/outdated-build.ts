// Finds out whether a quorum is unavailable because its controllers cannot read the data of a newer
// build.

import { QuorateError } from "../../client/http/quorate-error.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { faultSentence, faultsOfMetrics } from "../../client/sentences/faults.ts";

const UNAVAILABLE = 503;

/**
 * If the `build-outdated` fault explains a request's `error`, throws an error with its remedy. We
 * look in the metrics, because an outdated controller has no metadata to authorize other calls.
 */
export async function throwIfOutdated(client: QuorateClient, error: unknown): Promise<void> {
  if (!(error instanceof QuorateError) || error.status !== UNAVAILABLE) return;
  const metrics = await client.gateway.metrics().catch(() => null);
  const faults = faultsOfMetrics(metrics?.value ?? "").filter(
    ({ name }) => name === "build-outdated",
  );
  if (faults.length > 0) throw new Error(faults.map(faultSentence).join("\n"));
}
