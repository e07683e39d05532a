// Requests elections, for the commands that print a result for each partition.

import type { ElectLeadersRequest, KafkaElectionResultList } from "../../client/generated/types.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";

export interface Elections {
  readonly results: KafkaElectionResultList["data"];
  /** The error of the request if every election has failed. It says if `results` lacks some. */
  readonly refusal: QuorateError | null;
}

/** Returns the results even if every election fails, which makes the request itself fail. */
export async function elect(
  client: QuorateClient,
  request: ElectLeadersRequest,
): Promise<Elections> {
  try {
    return { results: (await client.elections.elect(request)).value.data, refusal: null };
  } catch (error) {
    if (!(error instanceof QuorateError) || error.failures.length === 0 || error.isOutcomeUnknown)
      throw error;
    // The entries of a refused election have the same fields as its results.
    return { results: error.failures as Elections["results"], refusal: error };
  }
}
