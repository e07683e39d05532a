/**
 * Checks the log offsets in responses against time. An operation that was called after another one
 * returned has the same offset or a higher one, and no two writes have the same offset.
 */

/** An acknowledged operation. */
export interface OffsetOperation {
  readonly client: number;
  readonly invokedAt: number;
  readonly returnedAt: number;
  readonly offset: number;
  readonly isWrite: boolean;
  /** The name of the operation in a violation. */
  readonly label: string;
}

/** Describes each violation, with the earlier operation that has the highest offset. */
export function checkOffsets(operations: readonly OffsetOperation[]): string[] {
  return [...findSharedOffsets(operations), ...findStaleOffsets(operations)];
}

function findSharedOffsets(operations: readonly OffsetOperation[]): string[] {
  const writes = Map.groupBy(
    operations.filter(({ isWrite }) => isWrite),
    ({ offset }) => offset,
  );
  return [...writes].flatMap(([offset, [first, ...others]]) =>
    others.map((other) => `Two writes are at ${offset}: ${inWords(first!)} and ${inWords(other)}`),
  );
}

function findStaleOffsets(operations: readonly OffsetOperation[]): string[] {
  const violations: string[] = [];
  const byReturn = operations.toSorted((a, b) => a.returnedAt - b.returnedAt);
  let returned = 0;
  let furthest: OffsetOperation | null = null;
  for (const operation of operations.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    for (; returned < byReturn.length; returned++) {
      const earlier = byReturn[returned]!;
      if (earlier.returnedAt >= operation.invokedAt) break;
      if (furthest === null || earlier.offset > furthest.offset) furthest = earlier;
    }
    if (furthest !== null && furthest.offset > operation.offset) {
      violations.push(`${inWords(operation)} was invoked after ${inWords(furthest)} returned`);
    }
  }
  return violations;
}

function inWords({ client, label, offset, invokedAt, returnedAt }: OffsetOperation): string {
  return `${label} of client ${client} (${invokedAt} to ${returnedAt}) at offset ${offset}`;
}
