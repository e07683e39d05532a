/** Finds duplicate keys in JSON. JSON.parse keeps the last value, other parsers may keep the first. */

/** Returns the first duplicate key of any object in a valid JSON text; null when there is none. */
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
      const name = JSON.parse(json.slice(stringStart, index)) as string;
      const names = around.pop() ?? new Set();
      if (names.has(name)) return name;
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
