/**
 * Compares values with the bounds of a policy. A problem is the part of a sentence that names the
 * value and the bound.
 */

import type { PolicyBound, TopicPolicy } from "../model/topic-policy.ts";

const RETENTION = /^(local\.)?retention\./;

/**
 * The value of a number for comparisons: a negative retention is unlimited, and so is the highest
 * one.
 */
export function magnitude(name: string, text: string): number {
  const value = Number(text);
  return (value < 0 || value >= 2 ** 63) && RETENTION.test(name) ? Infinity : value;
}

/** Whether a bound limits the sum over the selected topics. */
export function isTotal({ name }: PolicyBound): boolean {
  return name.startsWith("max_");
}

export function rangeOf({ name, min, max }: PolicyBound): { min: number; max: number } {
  return {
    min: min === null ? -Infinity : magnitude(name, min),
    max: max === null ? Infinity : magnitude(name, max),
  };
}

export function boundOf({ bounds }: TopicPolicy, name: string): PolicyBound | undefined {
  return bounds.find((bound) => bound.name === name);
}

/** A value for a message. */
export function valueText(name: string, text: string): string {
  if (text === "") return "empty";
  return magnitude(name, text) === Infinity ? `${text} (unlimited)` : text;
}

/**
 * Null if the value is within the bound, or no further outside than before, so that an old topic
 * can be repaired in steps. `before` is null for a new topic.
 */
export function boundProblem(
  bound: PolicyBound,
  before: string | null,
  after: string,
): string | null {
  if (before === after) return null;
  const { name, allowed } = bound;
  const subject = isTotal(bound)
    ? `a total of ${after} ${name.slice("max_".length)}`
    : `${name}=${valueText(name, after)}`;
  if (allowed.length > 0) {
    const choices = allowed.map((text) => valueText(name, text)).join(" or ");
    return allowed.includes(after) ? null : `${subject} is not allowed, only ${choices}`;
  }
  const { min, max } = rangeOf(bound);
  const value = magnitude(name, after);
  const old = before === null ? null : magnitude(name, before);
  if (value < Math.min(min, old ?? min)) return `${subject} is below the minimum of ${bound.min}`;
  return value > Math.max(max, old ?? max)
    ? `${subject} is above the maximum of ${bound.max}`
    : null;
}

/** The same for one of `SIZE_BOUNDS`, which the policy need not have. */
export function sizeProblem(
  policy: TopicPolicy,
  name: string,
  before: number | null,
  after: number,
): string | null {
  const bound = boundOf(policy, name);
  if (bound === undefined) return null;
  return boundProblem(bound, before === null ? null : String(before), String(after));
}

export function nameProblem({ namePrefixes }: TopicPolicy, name: string): string | null {
  if (namePrefixes.length === 0 || namePrefixes.some((one) => name.startsWith(one))) return null;
  return `the name does not begin with ${namePrefixes.join(" or ")}`;
}
