/** JSON for log lines, which contain text of clients and are read in terminals. */

/** JSON.stringify leaves these unchanged: DEL, the C1 controls, line separators, and characters that reorder or hide text. */
const UNPRINTABLE = /[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069]/g;

/** The same value as `JSON.stringify`, with all control characters escaped. */
export function logJson(value: object | string): string {
  return JSON.stringify(value).replace(UNPRINTABLE, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}
