/**
 * Compares the events of a subscriber with the log: each record once, in order, unchanged, and no
 * others.
 */

import type { LogRecord } from "./log-record.ts";
import type { SeenEvents } from "./seen-events.ts";

interface Followed {
  readonly name: string;
  readonly seen: SeenEvents;
  /** First and last offset of the subscription. */
  readonly fromOffset: number;
  readonly lastOffset: number;
}

/**
 * Describes the first difference between the events and `expected`, the subscribed part of the log;
 * null for none.
 */
export function feedViolation(
  { name, seen, fromOffset, lastOffset }: Followed,
  expected: readonly LogRecord[],
): string | null {
  const wanted = expected.filter(({ offset }) => fromOffset <= offset && offset <= lastOffset);
  // The log continues while a subscriber is stopped.
  const count = seen.offsets.findIndex((offset) => offset > lastOffset);
  const offsets = count === -1 ? seen.offsets : seen.offsets.slice(0, count);
  for (const [position, offset] of offsets.entries()) {
    const record = wanted[position];
    if (record?.offset !== offset) {
      return `${name} ${misplaced(offset, record, { offsets, position, wanted })}`;
    }
    const body = seen.bodyAt(position);
    const inLog = JSON.stringify(record);
    if (body !== inLog) return `${name} saw ${body} at ${offset}, where the log has ${inLog}`;
  }
  const missing = wanted[offsets.length];
  if (missing === undefined) return null;
  return `${name} did not see ${wanted.length - offsets.length} records from ${missing.offset} on`;
}

interface Place {
  readonly offsets: readonly number[];
  readonly position: number;
  readonly wanted: readonly LogRecord[];
}

function misplaced(
  offset: number,
  due: LogRecord | undefined,
  { offsets, position, wanted }: Place,
): string {
  const before = offsets.slice(0, position);
  const next = due === undefined ? "nothing" : `${due.offset}`;
  const where = `after ${before.at(-1) ?? "nothing"}, when ${next} was next`;
  if (before.includes(offset)) return `saw ${offset} again ${where}`;
  if (!wanted.some((record) => record.offset === offset)) {
    return `saw ${offset}, which is not in its part of the log, ${where}`;
  }
  const isLate = offsets.slice(position).includes(due?.offset ?? -1);
  return isLate ? `saw ${offset} out of order ${where}` : `saw ${offset} ${where} and never came`;
}

/** The records about a topic, selected without the server's filter. */
export function aboutTopic(log: readonly LogRecord[], topic: string): LogRecord[] {
  const ids = new Set(
    log
      .filter(({ type, data }) => type === "TOPIC_RECORD" && data.name === topic)
      .map(({ data }) => data.topicId),
  );
  return log.filter(
    ({ type, data }) =>
      ids.has(data.topicId) ||
      (type === "CONFIG_RECORD" && data.resourceType === 2 && data.resourceName === topic),
  );
}

export function ofTypes(log: readonly LogRecord[], types: readonly string[]): LogRecord[] {
  return log.filter(({ type }) => types.includes(type));
}
