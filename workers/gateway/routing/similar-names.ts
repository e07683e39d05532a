/**
 * Suggests configs for an unknown name. Not for responses of the Kafka protocol, whose messages are
 * those of Apache.
 */

import { distance } from "fastest-levenshtein";

const MAX_EDITS = 2;
const MAX_SUGGESTIONS = 3;
/** A shorter text would occur in too many names. */
const MIN_PART_LENGTH = 4;

/**
 * " Did you mean retention.ms or retention.bytes?", with the leading space; empty if no known name
 * is similar.
 */
export function suggestion(name: string, known: Iterable<string>): string {
  const given = name.toLowerCase();
  const names = [...known];
  const gap = (one: string): number => Math.abs(one.length - given.length);
  // The comparison of the lengths bounds the work for a very long name.
  const misspelled = names.filter(
    (one) => gap(one) <= MAX_EDITS && distance(given, one) <= MAX_EDITS,
  );
  const related = names.filter(
    (one) => given.length >= MIN_PART_LENGTH && (one.includes(given) || given.includes(one)),
  );
  const found = (misspelled.length > 0 ? misspelled : related).sort((a, b) => gap(a) - gap(b));
  return found.length === 0 ? "" : ` Did you mean ${found.slice(0, MAX_SUGGESTIONS).join(" or ")}?`;
}
