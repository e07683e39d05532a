/** JSON for log lines, which contain text of clients and are read in terminals. */

/** JSON.stringify leaves these unchanged: DEL, the C1 controls, line separators, and characters that reorder or hide text. */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** The same value as `JSON.stringify`, with all control characters escaped. */
export function logJson(value: object | string): string {
  return JSON.stringify(value).replace(UNPRINTABLE, (character) =>
    character.split("").map(escapeCodeUnit).join(""),
  );
}

function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
