/**
 * A ClearElrRecord can clear the eligible leader replicas (ELR, KIP-966) of all topics at once, and
 * every controller would have to apply that as one batch. To keep that batch small, we first clear
 * most of the topics in separate batches.
 */

import { present } from "../../base/assert.ts";
import { isPause } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { Decision } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";

/** A part ends with the topic that reaches one of these limits. */
const TOPICS_PER_PART = 100;
const PARTITIONS_PER_PART = 5000;

/**
 * If the decision clears all ELRs, first yields batches of records that clear them topic by topic.
 * Then returns the decision, which clears the rest. The order matters: an empty ELR is always safe,
 * but an ELR that outlives a change of min.insync.replicas is not.
 */
export function* clearingElrsFirst<T>(
  view: MetadataView,
  decision: Decision<T>,
): Generator<readonly NewRecord[], Decision<T>, undefined> {
  if (!decision.records.some(({ type, data }) => type === "clearElr" && data.topicName === "")) {
    return decision;
  }
  let part: NewRecord[] = [];
  let partitions = 0;
  let lastTopicId = "";
  for (const at of view.searchMarked("elr")) {
    yield [];
    if (isPause(at) || at.topicId === lastTopicId) continue;
    lastTopicId = at.topicId;
    const topic = present(view.topicById(at.topicId), "Cannot clear ELRs: unknown topic");
    part.push({ type: "clearElr", version: 0, data: { topicName: topic.name } });
    partitions += topic.partitionCount;
    if (part.length < TOPICS_PER_PART && partitions < PARTITIONS_PER_PART) continue;
    yield part;
    part = [];
    partitions = 0;
  }
  return decision;
}
