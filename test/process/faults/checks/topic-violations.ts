/** Checks of the history and of the final topic listings. */

import { checkTopicHistory } from "../../../sim/linear/topic-model.ts";
import type { History } from "./history.ts";

/** Prefix of the topics that are created once and never deleted. */
export const KEPT_PREFIX = "kept-";

export interface ListedTopic {
  readonly topic_name: string;
  readonly topic_id: string;
  readonly partitions_count: number;
}

/** The violations in the operations on one name. */
export function nameViolations(history: History, name: string): string[] {
  const { verdict, explanation } = checkTopicHistory(history.of(name));
  return verdict === "linearizable" ? [] : [`${name} is ${verdict}: ${explanation}`];
}

/** The violations of the whole history, after all clients have finished. */
export function historyViolations(history: History): string[] {
  const { verdict, explanation } = checkTopicHistory(history.all());
  return verdict === "linearizable" ? [] : [`The history is ${verdict}: ${explanation}`];
}

/**
 * Acknowledged topics that are missing in the listing, and listed topics that no client requested.
 */
export function listingViolations(history: History, listed: readonly ListedTopic[]): string[] {
  const ids = new Map(listed.map(({ topic_name, topic_id }) => [topic_name, topic_id]));
  const violations: string[] = [];
  if (ids.size < listed.length) violations.push("A topic is listed twice");
  for (const name of ids.keys()) {
    const wasRequested = history.of(name).some(({ input }) => input.kind === "create");
    if (!wasRequested) violations.push(`${name} exists, but no client requested it`);
  }
  for (const name of history.names()) {
    if (!name.startsWith(KEPT_PREFIX)) continue;
    for (const { output } of history.of(name)) {
      if (output?.kind !== "created" || output.topicId === ids.get(name)) continue;
      const found = ids.get(name) ?? "missing";
      violations.push(`${name} was acknowledged as ${output.topicId} and is ${found}`);
    }
  }
  return violations;
}
