/** Principals as text, such as "User:alice". */

/** Splits a principal at its first colon. */
export function principalParts(principal: string): {
  readonly type: string;
  readonly name: string;
} {
  const colon = principal.indexOf(":");
  return { type: principal.slice(0, colon), name: principal.slice(colon + 1) };
}

/** Kafka's principal of a client that has not authenticated. */
export const ANONYMOUS = "User:ANONYMOUS";
