/** Encodes log lines as JSON that is safe to show in a terminal, even if it quotes a client. */

/**
 * JSON.stringify leaves these unchanged: DEL, the C1 controls, line separators, and characters that
 * reorder or hide text.
 */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;
const ESCAPE_LENGTH = "\\u0000".length;

/** The same value as `JSON.stringify`, with all control characters escaped. */
export function logJson(value: object | string): string {
  return JSON.stringify(value).replace(UNPRINTABLE, (character) =>
    character.split("").map(escapeCodeUnit).join(""),
  );
}

/**
 * Truncates a text so that it has at most `maxLength` characters once its unprintable characters
 * are escaped.
 */
export function escapedWithin(text: string, maxLength: number): string {
  const start = text.slice(0, maxLength);
  if (start.search(UNPRINTABLE) < 0) return start;
  let end = maxLength;
  for (const { index, 0: character } of start.matchAll(UNPRINTABLE)) {
    if (index + ESCAPE_LENGTH * character.length > end) return start.slice(0, Math.min(index, end));
    end -= (ESCAPE_LENGTH - 1) * character.length;
  }
  return start.slice(0, end);
}

function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
