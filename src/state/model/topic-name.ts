/** Validates the names of topics. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";

const MAX_LENGTH = 249;
const LEGAL = /^[a-zA-Z0-9._-]+$/;

/** Topic names from `start` (inclusive) to `end` (exclusive). */
export interface NameRange {
  readonly start: string;
  readonly end: string;
}

export const ALL_NAMES: NameRange = { start: "-", end: "~" };

/** The topics that Kafka marks as internal. */
export const INTERNAL_TOPICS = ["__consumer_offsets", "__transaction_state", "__share_group_state"];

/** True when the text is not empty and has only characters that a topic name may have. */
export function hasLegalCharacters(text: string): boolean {
  return LEGAL.test(text);
}

/** Checks a topic name as Kafka does. Error code: INVALID_TOPIC_EXCEPTION. */
export function topicNameRefusal(name: string): Refusal | null {
  const problem = topicNameProblem(name);
  if (problem === null) return null;
  return new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${problem}`);
}

function topicNameProblem(name: string): string | null {
  if (name === "") return "the empty string is not allowed";
  if (name === ".") return "'.' is not allowed";
  if (name === "..") return "'..' is not allowed";
  if (name.length > MAX_LENGTH) {
    return `the length of '${name}' is longer than the max allowed length ${MAX_LENGTH}`;
  }
  if (hasLegalCharacters(name)) return null;
  return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
}

/**
 * The topic's name in metrics, where '.' and '_' are the same. Topics whose forms are equal
 * collide.
 */
export function collisionForm(name: string): string {
  return name.replaceAll(".", "_");
}

/**
 * False when no other name has the same form, so that the topic needs no entry in the index of
 * forms.
 */
export function canCollide(name: string): boolean {
  return name.includes(".") || name.includes("_");
}

/**
 * Shortens an overlong name for an error message, which a response may repeat for every partition.
 * A valid name is never shortened.
 */
export function quotedTopicName(name: string): string {
  return name.length <= MAX_LENGTH + "...".length ? name : `${name.slice(0, MAX_LENGTH)}...`;
}

/** Says which partitions a topic has, for the error about an unknown partition. */
export function partitionRangeText(partitionCount: number): string {
  return `The topic has ${partitionCount === 1 ? "only partition 0" : `partitions 0 to ${partitionCount - 1}`}.`;
}
