/**
 * Checks that the offsets and epochs in HTTP responses are consistent with time and with each
 * other.
 */

import { checkOffsets } from "../../../sim/linear/offsets.ts";
import { type Exchange, isWrite, type Request } from "./exchanges.ts";

export function offsetViolations(exchanges: readonly Exchange[]): string[] {
  const operations = exchanges.flatMap(({ client, request, answer, invokedAt, endedAt }) => {
    if (answer === null || answer.offsetAndEpoch === null) return [];
    return {
      ...answer.offsetAndEpoch,
      client,
      invokedAt,
      returnedAt: endedAt,
      isWrite: answer.status < 300 && appendsRecord(request),
      label: `${request.method} ${request.path} (${answer.status})`,
    };
  });
  return [...checkOffsets(operations), ...epochViolations(operations)];
}

/**
 * Whether a success has a record of its own in the log. A reset without a key may change nothing.
 */
function appendsRecord(request: Request): boolean {
  const isReset = request.method === "DELETE" && request.path.includes("/configs/");
  return isWrite(request) && !(isReset && request.key === null);
}

/** Each epoch starts with its own record, so responses of two epochs never have the same offset. */
function epochViolations(
  operations: readonly { offset: number; epoch: number; label: string }[],
): string[] {
  const byOffset = operations.toSorted((a, b) => a.offset - b.offset || a.epoch - b.epoch);
  return byOffset.flatMap(({ offset, epoch, label }, index) => {
    const before = byOffset[index - 1];
    if (before === undefined || before.epoch === epoch) return [];
    if (before.offset < offset && before.epoch < epoch) return [];
    return `${label} has offset ${offset} in epoch ${epoch}, another response has offset ${before.offset} in epoch ${before.epoch}`;
  });
}
