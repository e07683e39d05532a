/** The response schema of a verification of the voters. */

import * as v from "valibot";
import { FINAL_STATES, PENDING_STATES } from "../../../src/controller/call-data/verification.ts";
import { count, int, item } from "./common-schemas.ts";

const Voter = v.strictObject({
  controller_id: int,
  state: v.pipe(
    v.picklist([...PENDING_STATES, ...FINAL_STATES]),
    v.description(
      "The voter's progress or result. The final states are equal (its digest matches the " +
        "majority's), differs, undecided (no digest has a majority), damaged and unavailable.",
    ),
  ),
  detail: v.pipe(
    v.nullable(v.string()),
    v.description("The voter's progress, or why it has no digest."),
  ),
  digest: v.nullable(v.string()),
  last_repair: v.pipe(
    v.nullable(v.strictObject({ fault: v.string(), age_ms: int })),
    v.description(
      "The last fault that the controller restarted to repair, and how long ago that was.",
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
