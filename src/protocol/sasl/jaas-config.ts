/** Parses the property `sasl.jaas.config`: `<login module> <control flag> <name>=<value> ...;` (KIP-85). */

export interface JaasConfig {
  /** For example "org.apache.kafka.common.security.plain.PlainLoginModule". */
  readonly loginModule: string;
  /** For example `username`, `password` and `user_alice`. */
  readonly options: ReadonlyMap<string, string>;
}

/** A word or a quoted text; or one of the two characters of the syntax. */
type Token = { readonly text: string } | "=" | ";";

const CONTROL_FLAGS = ["required", "requisite", "sufficient", "optional"];

/** As Kafka configures java.io.StreamTokenizer: a single slash begins a comment too, and a line break ends a quoted text. */
const TOKEN =
  /[\0- ]+|\/\*[\s\S]*?(?:\*\/|$)|\/.*|(?<sign>[=;])|(?<quote>["'])(?<quoted>(?:\\[\s\S]|(?!\k<quote>)[^\\\r\n])*)\k<quote>?|(?<word>[^\0- =;"'/]+)/g;
const ESCAPE = /\\([0-3][0-7]{2}|[0-7]{1,2}|[\s\S])/g;
const ESCAPED: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/** Throws a RangeError that names `property`. Its message has no part of the text, which contains passwords. */
export function parseJaasConfig(text: string, property: string): JaasConfig {
  const invalid = (expected: string) => new RangeError(`Invalid ${property}: expected ${expected}`);
  const tokens = tokensOf(text);
  const [loginModule, flag] = tokens;
  if (typeof loginModule !== "object") throw invalid("the class of a login module");
  if (typeof flag !== "object" || !CONTROL_FLAGS.includes(flag.text.toLowerCase())) {
    throw invalid(`one of ${CONTROL_FLAGS.join(", ")} after the login module`);
  }
  const end = tokens.indexOf(";");
  if (end === -1) throw invalid('";" after the options');
  if (end !== tokens.length - 1) throw invalid('one login module, and nothing after its ";"');
  const options = new Map<string, string>();
  for (let index = 2; index < end; index += 3) {
    const [name, sign, value] = tokens.slice(index, index + 3);
    if (typeof name !== "object" || sign !== "=" || typeof value !== "object") {
      throw invalid(`<name>="<value>" as option ${(index + 1) / 3}`);
    }
    options.set(name.text, value.text);
  }
  return { loginModule: loginModule.text, options };
}

function tokensOf(text: string): Token[] {
  return [...text.matchAll(TOKEN)].flatMap(({ groups: { sign, quoted, word } = {} }): Token[] => {
    if (sign === "=" || sign === ";") return [sign];
    if (quoted !== undefined) return [{ text: quoted.replace(ESCAPE, unescaped) }];
    return word === undefined ? [] : [{ text: word }];
  });
}

function unescaped(_match: string, code: string): string {
  if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  return ESCAPED[code] ?? code;
}
