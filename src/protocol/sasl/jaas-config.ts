/**
 * Parses JAAS. The property `sasl.jaas.config` (KIP-85) has one login module:
 * `<class> <control flag> <name>=<value> ...;`. A file has entries of the form
 * `<name> { <login module> ... };`.
 */

export const PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
export const SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
/** The options with this prefix define the users of PLAIN. */
export const USER_PREFIX = "user_";

export interface JaasConfig {
  /** For example "org.apache.kafka.common.security.plain.PlainLoginModule". */
  readonly loginModule: string;
  /** For example `username`, `password` and `user_alice`. */
  readonly options: ReadonlyMap<string, string>;
}

/** A word or a quoted text; or one of the characters of the syntax. */
type Token = { readonly text: string } | Sign;
type Sign = "=" | ";" | "{" | "}";

const CONTROL_FLAGS = ["required", "requisite", "sufficient", "optional"];

/**
 * Splits the text as Kafka's java.io.StreamTokenizer does: even a single slash starts a comment,
 * and a line break ends a quoted string.
 */
const TOKEN =
  /[\0- ]+|\/\*[\s\S]*?(?:\*\/|$)|\/.*|(?<sign>[=;{}])|(?<quote>["'])(?<quoted>(?:\\[\s\S]|(?!\k<quote>)[^\\\r\n])*)\k<quote>?|(?<word>[^\0- =;{}"'/]+)/g;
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

/**
 * Parses a `sasl.jaas.config` value. Throws a RangeError that names `property`, but never quotes
 * the text, which contains passwords.
 */
export function parseJaasConfig(text: string, property: string): JaasConfig {
  const tokens = tokensOf(text);
  const config = takeModule(tokens, property);
  if (tokens.length > 0) throw invalid(property, 'one login module, and nothing after its ";"');
  return config;
}

/**
 * The login modules by the name of their entry. Throws a RangeError that names `source`, and
 * contains no password.
 */
export function parseJaasFile(
  text: string,
  source: string,
): ReadonlyMap<string, readonly JaasConfig[]> {
  const entries = new Map<string, JaasConfig[]>();
  const tokens = tokensOf(text);
  while (tokens.length > 0) {
    const [name, brace] = tokens.splice(0, 2);
    if (typeof name !== "object" || brace !== "{") {
      throw invalid(source, `a name and "{" at the start of entry ${entries.size + 1}`);
    }
    const entry = `entry ${name.text} in the ${source}`;
    if (entries.has(name.text)) throw invalid(entry, "only one entry with this name");
    const modules: JaasConfig[] = [];
    while (typeof tokens[0] === "object") modules.push(takeModule(tokens, entry));
    if (tokens.shift() !== "}" || tokens.shift() !== ";") throw invalid(entry, '"};" at its end');
    entries.set(name.text, modules);
  }
  return entries;
}

/** The inverse of `parseJaasConfig`. */
export function jaasConfigText({ loginModule, options }: JaasConfig): string {
  const pairs = [...options].map(([name, value]) => ` ${quote(name)}=${quote(value)}`);
  return `${loginModule} required${pairs.join("")};`;
}

export function loginModuleOf(mechanism: string): string {
  return mechanism === "PLAIN" ? PLAIN_MODULE : SCRAM_MODULE;
}

/**
 * Whether the module is Kafka's for PLAIN or for SCRAM. A client can use either for both
 * mechanisms, because they only pass on `username` and `password`.
 */
export function isPasswordModule({ loginModule }: JaasConfig): boolean {
  return loginModule === PLAIN_MODULE || loginModule === SCRAM_MODULE;
}

/** Removes the tokens of the first login module. */
function takeModule(tokens: Token[], source: string): JaasConfig {
  const [loginModule, flag] = tokens;
  if (typeof loginModule !== "object") throw invalid(source, "the class of a login module");
  if (typeof flag !== "object" || !CONTROL_FLAGS.includes(flag.text.toLowerCase())) {
    throw invalid(source, `one of ${CONTROL_FLAGS.join(", ")} after the login module`);
  }
  const end = tokens.indexOf(";");
  if (end === -1 || tokens[end - 1] === "}") throw invalid(source, '";" after the options');
  const options = new Map<string, string>();
  for (let index = 2; index < end; index += 3) {
    const [name, sign, value] = tokens.slice(index, index + 3);
    if (typeof name !== "object" || sign !== "=" || typeof value !== "object") {
      throw invalid(source, `<name>="<value>" as option ${(index + 1) / 3}`);
    }
    // Kafka does not accept the users of a SCRAM module for PLAIN.
    if (loginModule.text === SCRAM_MODULE && name.text.startsWith(USER_PREFIX)) continue;
    options.set(name.text, value.text);
  }
  tokens.splice(0, end + 1);
  return { loginModule: loginModule.text, options };
}

function invalid(source: string, expected: string): RangeError {
  return new RangeError(`Invalid ${source}: expected ${expected}`);
}

function quote(text: string): string {
  return `"${text.replace(/["\\\r\n]/g, "\\$&")}"`;
}

function tokensOf(text: string): Token[] {
  return [...text.matchAll(TOKEN)].flatMap(({ groups: { sign, quoted, word } = {} }): Token[] => {
    if (sign !== undefined) return [sign as Sign];
    if (quoted !== undefined) return [{ text: quoted.replace(ESCAPE, unescaped) }];
    return word === undefined ? [] : [{ text: word }];
  });
}

function unescaped(_match: string, code: string): string {
  if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  return ESCAPED[code] ?? code;
}
