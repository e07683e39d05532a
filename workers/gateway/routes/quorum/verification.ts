/** Routes that have the voters verify their storage and compare their states. */

import type { VerificationReport } from "../../../../src/controller/call-data/verification.ts";
import { wait } from "../../../bindings/timers.ts";
import { notFound } from "../../http/kafka-error.ts";
import type { QuorumClient } from "../../quorum/quorum-client.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { requiredAction } from "../../routing/permission.ts";
import type { Links } from "../../routing/presentation.ts";
import { ALTER_CLUSTER, type Route, route } from "../../routing/route.ts";
import { VERIFICATION_SCHEMAS } from "../../schemas/verification-schemas.ts";

const PATH = "quorum/verification";
/** The pauses between our polls of the controller. They add up to one second. */
const POLLS_MS = [50, 100, 200, 300, 350];

const responses = {
  200: {
    description: "The progress or the result of each voter.",
    schema: VERIFICATION_SCHEMAS.KafkaQuorumVerification,
  },
};

/**
 * Polls until the verification is complete or the time is up, and returns its report. Returns null
 * if the active controller has not started one.
 */
async function awaitReport(
  quorumClient: QuorumClient,
  starts: boolean,
): Promise<VerificationReport | null> {
  await quorumClient.authenticate(requiredAction(ALTER_CLUSTER));
  let report = await quorumClient.verification(starts);
  for (const pollMs of POLLS_MS) {
    if (report === null || report.isComplete) break;
    await wait(quorumClient.timers, pollMs);
    report = await quorumClient.verification(false);
    // The leader has changed, so start again at the new one.
    if (report === null && starts) report = await quorumClient.verification(true);
  }
  return report;
}

function verificationJson(links: Links, report: VerificationReport | null) {
  if (report === null) {
    throw notFound("The active controller has not begun a verification since its election.");
  }
  return {
    ...links.singleton("KafkaQuorumVerification", PATH),
    end_offset: report.endOffset,
    is_complete: report.isComplete,
    voters: report.voters.map(({ controllerId, state, detail, digest, repair }) => ({
      controller_id: controllerId,
      state,
      detail,
      digest,
      last_repair: repair && { fault: repair.fault, age_ms: Math.round(repair.ageMs) },
    })),
  };
}

const start = route({
  method: "POST",
  path: `${CLUSTER}/${PATH}`,
  operationId: "startVerification",
  client: null,
  tag: "Quorum",
  summary: "Check that all voters have undamaged storage and the same metadata",
  description:
    "Starts a verification, unless one is already running. The response arrives within " +
    "about 1 s, so poll with GET until `is_complete` is true. Each voter repairs any " +
    "damage that it finds.",
  responses,
  permission: ALTER_CLUSTER,
  noIdempotencyReason: "A verification changes no metadata, so the request can be repeated.",
  async handle(call) {
    return call.ok(verificationJson(call.links, await awaitReport(call.quorumClient, true)));
  },
});

const get = route({
  method: "GET",
  worksOnReadReplica: false,
  path: `${CLUSTER}/${PATH}`,
  operationId: "getVerification",
  client: null,
  tag: "Quorum",
  summary: "Describe the last verification",
  description:
    "Waits up to 1 s for the verification to finish. If the leader has changed, the " +
    "response is 404, and you must start the verification again.",
  responses,
  errors: { 404: "The active controller has not begun a verification since its election." },
  permission: ALTER_CLUSTER,
  async handle(call) {
    return call.ok(verificationJson(call.links, await awaitReport(call.quorumClient, false)));
  },
});

export const verificationRoutes: readonly Route[] = [start, get];
