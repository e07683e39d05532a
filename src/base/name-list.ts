/** Shortens the lists of names in messages. */

interface ListOptions {
  /** The number of names to show. Default: 10. */
  readonly limit?: number;
  /** The number of further names, which the caller does not have or must not show. */
  readonly omittedCount?: number;
}

/** The first distinct names and the number of the others: "a, b and 5 more". */
export function listed(
  names: readonly (string | number)[],
  { limit = 10, omittedCount = 0 }: ListOptions = {},
): string {
  const distinct = [...new Set(names)];
  const shown = distinct.slice(0, limit);
  const restCount = distinct.length - shown.length + omittedCount;
  return `${shown.join(", ")}${restCount > 0 ? ` and ${restCount} more` : ""}`;
}

/**
 * Like `listed`, but without a count: "a, b and others". Use it for a message that is printed,
 * logged or stored again whenever its text changes.
 */
export function listedWithoutCount(names: readonly (string | number)[], limit: number): string {
  return `${names.slice(0, limit).join(", ")}${names.length > limit ? " and others" : ""}`;
}
