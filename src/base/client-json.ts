/**
 * Safely parses JSON that contains strings chosen by clients.
 *
 * JSON.parse puts short strings into a global hash table in V8. Strings of digits are hashed
 * without a random seed, so a client could make thousands of them collide and slow down later
 * requests. We put a mark in front of such strings before parsing, and remove it afterwards.
 */

const MARK = "#";
/**
 * Matches a string that is all digits or already begins with the mark. It also matches if an escape
 * sequence could be hiding either case.
 */
const NEEDS_MARK = /"(?:#|\d*\\|\d+")/y;
const BEFORE_COLON = /\s*:/y;

/** Returns the same value as JSON.parse. Throws a SyntaxError if the text is invalid. */
export function parseClientJson(json: string): unknown {
  const cuts = markedValues(json);
  if (cuts.length === 0) return JSON.parse(json);
  const marked = [0, ...cuts].map((start, index) => json.slice(start, cuts[index])).join(MARK);
  try {
    return withoutMarks(JSON.parse(marked));
  } catch (error) {
    const original = (text: string): string =>
      String(Number(text) - cuts.filter((cut, index) => cut + index < Number(text)).length);
    throw new SyntaxError((error as Error).message.replace(/(?<= at position )\d+/, original));
  }
}

/**
 * The positions at which to insert a mark. Object keys need none, because V8 stores numeric keys as
 * numbers.
 */
function markedValues(json: string): number[] {
  const starts: number[] = [];
  for (let quote = json.indexOf('"'); quote !== -1;) {
    const end = closingQuote(json, quote) + 1;
    BEFORE_COLON.lastIndex = end;
    NEEDS_MARK.lastIndex = quote;
    if (NEEDS_MARK.test(json) && !BEFORE_COLON.test(json)) starts.push(quote + 1);
    quote = json.indexOf('"', end);
  }
  return starts;
}

/** Removes the marks again. It avoids recursion, because the JSON can be nested to any depth. */
function withoutMarks(value: unknown): unknown {
  const root = [value];
  const open: object[] = [root];
  for (let parent = open.pop(); parent !== undefined; parent = open.pop()) {
    const children = parent as Record<string | number, unknown>;
    for (const key of Array.isArray(parent) ? parent.keys() : Object.keys(parent)) {
      const child = children[key];
      if (typeof child === "object" && child !== null) open.push(child);
      else if (typeof child === "string" && child.startsWith(MARK)) children[key] = child.slice(1);
    }
  }
  return root[0];
}

/**
 * Returns the first duplicate key of any object in a valid JSON text, or null. JSON.parse keeps the
 * last value, other parsers the first.
 */
export function duplicateJsonKey(json: string): string | null {
  /** The keys of each enclosing object; null before its first key. */
  const around: (Set<string> | null)[] = [];
  let stringStart = 0;
  for (let index = 0; index < json.length; index++) {
    const character = json[index];
    if (character === "{") around.push(null);
    else if (character === "}") around.pop();
    else if (character === '"') {
      stringStart = index;
      index = closingQuote(json, index);
    } else if (character === ":") {
      const name = JSON.parse(`"${MARK}${json.slice(stringStart + 1, index)}`) as string;
      const names = around.pop() ?? new Set();
      if (names.has(name)) return name.slice(MARK.length);
      around.push(names.add(name));
    }
  }
  return null;
}

function closingQuote(json: string, openingQuote: number): number {
  let index = openingQuote + 1;
  while (index < json.length && json[index] !== '"') index += json[index] === "\\" ? 2 : 1;
  return index;
}
