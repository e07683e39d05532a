/** Explains why a voter is not voting, or not standing for election. */

import type { KafkaQuorumMemberList } from "../generated/types.ts";

/** The keys are the reasons in `src/raft/vote-rules.ts`. */
export const WITHHOLD_TEXTS = {
  "sole-voter-wait":
    "Its storage lists no other voters. In case that storage is an old copy, it waits a few seconds for other voters to contact it.",
  "start-wait":
    "It does not vote until all voters have reported their logs, or quorate.start.wait.ms has passed.",
  "records-missing":
    "It has lost its log, so it votes only for a controller that has the lost records. Start that controller. If it is lost, run `quorate recover`.",
  "longer-log-reported":
    "It waits a few seconds so that another voter, which has a longer log, can be elected.",
  "vote-possibly-used":
    "It may have voted in this epoch before it restarted, so it waits for the next epoch.",
  "record-rejected":
    "It could not apply a record, and does not vote for a controller whose log ends with that record.",
  "apply-failed":
    "It votes, but cannot lead, because it cannot apply its log. Follow the remedy of its fault.",
  "quorum-replaced":
    "A recovery or a restore has created another quorum. To keep this one instead, stop the controllers of the other.",
  "clock-skewed": "It votes, but gives the voters with a correct clock 3 s to be elected.",
} as const;

/** One line for each voter that withholds its vote or its candidacy. */
export function withholdSentences({ data }: KafkaQuorumMemberList): string[] {
  const texts = new Map(Object.entries(WITHHOLD_TEXTS));
  return data.flatMap(({ controller_id: id, state }) => {
    const reason = state?.withhold_reason;
    if (reason === undefined) return [];
    return `Controller ${id} does not stand for election: ${reason}. ${texts.get(reason) ?? "This version of Quorate does not know the reason."}`;
  });
}
