/** The reasons for which a voter withholds its vote or its candidacy, in words. */

import type { KafkaQuorumMemberList } from "../generated/types.ts";

/** By the names of `src/raft/vote-rules.ts`. */
export const WITHHOLD_TEXTS = {
  "sole-voter-wait": "It listens for other voters for a few seconds before it leads.",
  "start-wait":
    "It does not vote until all voters have reported their logs, or quorate.start.wait.ms has passed.",
  "records-missing":
    "It has discarded its log, and votes only for a controller that has those records. Start that controller. If it is lost, run `quorate recover`.",
  "longer-log-reported":
    "Another voter has reported a longer log, and gets a few seconds to be elected.",
  "vote-possibly-used": "It may have voted in this epoch before its start, and waits for the next.",
  "record-rejected": "It votes for no log that ends with the record that it has rejected.",
  "apply-failed":
    "It votes, but cannot lead, because it cannot apply its log. Run `quorate verify`.",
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
    return `Controller ${id} is no candidate: ${reason}. ${texts.get(reason) ?? "This build does not know the reason."}`;
  });
}
