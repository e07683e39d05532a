/** Checks of the history and of the final topic listings. */

import { checkOffsets } from "../../sim/linear/offsets.ts";
import { checkTopicHistory } from "../../sim/linear/topic-model.ts";
import {
  type History,
  isAcknowledgedWrite,
  type OffsetAndEpoch,
  type RecordedOperation,
} from "./history.ts";
import type { ListedTopic } from "./listing.ts";
import { KEPT_PREFIX } from "./workload.ts";

/** The violations in the operations on one name. */
export function nameViolations(history: History, name: string): string[] {
  const { verdict, explanation } = checkTopicHistory(history.of(name));
  return verdict === "linearizable" ? [] : [`${name} is ${verdict}: ${explanation}`];
}

/** The violations of a whole run, after all processes are up again and all clients have finished. */
export function finalViolations(
  history: History,
  listings: readonly (readonly ListedTopic[])[],
): string[] {
  const operations = history.all();
  const { verdict, explanation } = checkTopicHistory(operations);
  return [
    ...listings.flatMap((listed) => listingViolations(history, listed)),
    ...(verdict === "linearizable" ? [] : [`The history is ${verdict}: ${explanation}`]),
    ...offsetViolations(operations),
  ];
}

/** Acknowledged topics that are missing in the listing, and listed topics that no client requested. */
function listingViolations(history: History, listed: readonly ListedTopic[]): string[] {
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

interface Placed {
  readonly operation: RecordedOperation;
  readonly offsetAndEpoch: OffsetAndEpoch;
}

function offsetViolations(operations: readonly RecordedOperation[]): string[] {
  const placed = operations.flatMap((operation) =>
    operation.offsetAndEpoch === null
      ? []
      : [{ operation, offsetAndEpoch: operation.offsetAndEpoch }],
  );
  const violations = checkOffsets(
    placed.map(({ operation, offsetAndEpoch }) => ({
      client: operation.client,
      invokedAt: operation.invokedAt,
      returnedAt: operation.returnedAt,
      offset: offsetAndEpoch.offset,
      isWrite: isAcknowledgedWrite(operation.output),
      label: `${operation.input.kind} ${operation.input.name}`,
    })),
  );
  return [...violations, ...epochViolations(placed)];
}

/** Each epoch starts with its own record, so responses of two epochs never have the same offset. */
function epochViolations(placed: readonly Placed[]): string[] {
  const byOffset = placed.toSorted(
    (a, b) =>
      a.offsetAndEpoch.offset - b.offsetAndEpoch.offset ||
      a.offsetAndEpoch.epoch - b.offsetAndEpoch.epoch,
  );
  return byOffset.flatMap(({ operation, offsetAndEpoch }, index) => {
    const before = byOffset[index - 1]?.offsetAndEpoch;
    if (before === undefined) return [];
    const isSame = before.offset === offsetAndEpoch.offset && before.epoch === offsetAndEpoch.epoch;
    if (isSame || (before.offset < offsetAndEpoch.offset && before.epoch <= offsetAndEpoch.epoch))
      return [];
    const { input } = operation;
    return [
      `${input.kind} ${input.name} was true at offset ${offsetAndEpoch.offset} in epoch ${offsetAndEpoch.epoch}, ` +
        `another answer at offset ${before.offset} in epoch ${before.epoch}`,
    ];
  });
}
