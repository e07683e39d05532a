/** Suggests configs for an unknown name. Not for responses of the Kafka protocol, whose messages are those of Apache. */

const MAX_EDITS = 2;
const MAX_SUGGESTIONS = 3;
/** A shorter text is a part of too many names. */
const MIN_PART_LENGTH = 4;

/** " Did you mean retention.ms or retention.bytes?", with the leading space; empty if no known name is similar. */
export function suggestion(name: string, known: Iterable<string>): string {
  const given = name.toLowerCase();
  const names = [...known];
  const misspelled = names.filter((one) => isWithinEdits(given, one, MAX_EDITS));
  const related = names.filter(
    (one) => given.length >= MIN_PART_LENGTH && (one.includes(given) || given.includes(one)),
  );
  const gap = (one: string): number => Math.abs(one.length - given.length);
  const found = (misspelled.length > 0 ? misspelled : related).sort((a, b) => gap(a) - gap(b));
  return found.length === 0 ? "" : ` Did you mean ${found.slice(0, MAX_SUGGESTIONS).join(" or ")}?`;
}

/** Whether at most `edits` insertions, deletions and substitutions turn one text into the other. */
function isWithinEdits(a: string, b: string, edits: number): boolean {
  if (edits < 0 || Math.abs(a.length - b.length) > edits) return false;
  if (a === b) return true;
  let common = 0;
  while (a[common] === b[common]) common += 1;
  return (
    isWithinEdits(a.slice(common + 1), b.slice(common + 1), edits - 1) ||
    isWithinEdits(a.slice(common + 1), b.slice(common), edits - 1) ||
    isWithinEdits(a.slice(common), b.slice(common + 1), edits - 1)
  );
}
