/**
 * Divides the work of a ClearElrRecord for all topics (KIP-966), which every controller has to
 * apply as one batch.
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
 * If the decision clears the ELRs of all topics, yields records that clear them topic by topic,
 * except for a last part. Returns the decision. The parts come first, because an ELR that outlives
 * a change of min.insync.replicas is unsafe, and an empty one is not.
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
