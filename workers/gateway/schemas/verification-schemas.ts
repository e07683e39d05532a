/** The response schema of a verification of the voters. */

import * as v from "valibot";
import { FINAL_STATES, PENDING_STATES } from "../../../src/controller/call-data/verification.ts";
import { count, int, item } from "./common-schemas.ts";

const Voter = v.strictObject({
  controller_id: int,
  state: v.pipe(
    v.picklist([...PENDING_STATES, ...FINAL_STATES]),
    v.description(
      "In the end equal or differs (from the digest of the majority), undecided (no digest has a majority), damaged, or unavailable.",
    ),
  ),
  detail: v.pipe(
    v.nullable(v.string()),
    v.description("How far the voter is, or why it has no digest."),
  ),
  digest: v.nullable(v.string()),
  last_repair: v.pipe(
    v.nullable(v.strictObject({ fault: v.string(), age_ms: int })),
    v.description(
      "The fault for whose repair the controller has last restarted, and how long ago.",
    ),
  ),
});

export const VERIFICATION_SCHEMAS = {
  KafkaQuorumVerification: item("KafkaQuorumVerification", {
    end_offset: v.pipe(count, v.description("The digests cover the records below this offset.")),
    is_complete: v.boolean(),
    voters: v.array(Voter),
  }),
};
