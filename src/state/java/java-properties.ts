/**
 * The file format of java.util.Properties. Kafka reads and writes such files in ISO 8859-1
 * ("latin1" in Node).
 */

const ESCAPED: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" };
const LEADING_BLANKS = /^[ \t\f]+/;
/** The key ends at the first blank, `=` or `:` that is not escaped. */
const ENTRY = /^((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?[ \t\f]*(.*)$/s;

/**
 * Properties.load: the last value of a key counts. Throws a RangeError for a malformed Unicode
 * escape.
 */
export function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (const line of logicalLines(text)) {
    const [, key = "", value = ""] = ENTRY.exec(line) ?? [];
    properties.set(unescaped(key, key), unescaped(value, key));
  }
  return properties;
}

/** Properties.store, without its comments. The result is ASCII. */
export function propertiesText(properties: Iterable<readonly [string, string]>): string {
  return [...properties]
    .map(([key, value]) => {
      return `${escaped(key).replaceAll(" ", "\\ ")}=${escaped(value).replace(/^ /, "\\ ")}\n`;
    })
    .join("");
}

/** Joins continued lines, and drops comments and blank lines. */
function* logicalLines(text: string): Generator<string> {
  let joined = "";
  for (const natural of text.split(/\r\n|\r|\n/)) {
    const line = natural.replace(LEADING_BLANKS, "");
    if (joined === "" && /^[#!]/.test(line)) continue;
    const isContinued = line.replaceAll("\\\\", "").endsWith("\\");
    joined += isContinued ? line.slice(0, -1) : line;
    if (isContinued) continue;
    if (joined !== "") yield joined;
    joined = "";
  }
  if (joined !== "") yield joined;
}

function unescaped(text: string, key: string): string {
  return text.replace(/\\(u[\da-fA-F]{4}|.)/gs, (_, code: string) => {
    if (code === "u") throw new RangeError(`Malformed \\uxxxx encoding in the property ${key}`);
    if (code.length === 1) return ESCAPED[code] ?? code;
    return String.fromCharCode(Number.parseInt(code.slice(1), 16));
  });
}

function escaped(text: string): string {
  return text.replace(/[\\=:#!]|[^ -~]/g, (character) => {
    if (/[ -~]/.test(character)) return `\\${character}`;
    const letter = Object.keys(ESCAPED).find((one) => ESCAPED[one] === character);
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    return `\\${letter ?? `u${code}`}`;
  });
}
