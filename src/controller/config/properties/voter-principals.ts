/**
 * The property that binds each voter id to a principal, such as `1=User:CN=a,O=x;2=User:CN=b,O=x`.
 */

import { parseInteger } from "../../../state/java/java-text.ts";
import type { Properties } from "./listeners.ts";

export const VOTER_PRINCIPALS_PROPERTY = "quorate.voter.principals";

const ENTRY = /^(\d+)\s*=\s*(User:.+)$/s;

/**
 * Returns the principal for each voter ID. Semicolons separate the entries, as in super.users.
 * Throws a RangeError for an invalid entry.
 */
export function voterPrincipals(properties: Properties): ReadonlyMap<number, string> {
  const principals = new Map<number, string>();
  for (const text of (properties.get(VOTER_PRINCIPALS_PROPERTY) ?? "").split(";")) {
    const entry = text.trim();
    if (entry === "") continue;
    const invalid = (reason: string) =>
      new RangeError(`Invalid entry ${entry} in ${VOTER_PRINCIPALS_PROPERTY}: ${reason}`);
    const [, digits = "", principal = ""] = ENTRY.exec(entry) ?? [];
    const id = parseInteger(digits, "INT");
    if (id === null) throw invalid("expected <voter id>=User:<name>");
    if (principals.has(Number(id))) throw invalid(`voter ${id} has a principal already`);
    principals.set(Number(id), principal);
  }
  return principals;
}

/**
 * Returns the reason why `principal` may not act as voter `voterId`, or null if it may. With a null
 * `voterId`, checks whether it may act as any controller.
 */
export function voterPrincipalProblem(
  principals: ReadonlyMap<number, string>,
  principal: string,
  voterId: number | null,
): string | null {
  if (principals.size === 0) return null;
  const bound = voterId === null ? undefined : principals.get(voterId);
  if (bound === principal) return null;
  if (bound !== undefined) {
    return `${VOTER_PRINCIPALS_PROPERTY} binds voter ${voterId} to another principal than ${principal}.`;
  }
  if ([...principals.values()].includes(principal)) return null;
  return `${principal} is not in ${VOTER_PRINCIPALS_PROPERTY}.`;
}
