/**
 * Runs the commands of the README without bash, curl and jq. It knows only the syntax that they
 * use, and throws for any other. The layer `docs` runs the same commands with the real programs.
 */

import { parseArgs } from "node:util";

const CURL_OPTIONS = {
  silent: { type: "boolean", short: "s" },
  "show-error": { type: "boolean", short: "S" },
  request: { type: "string", short: "X" },
  "oauth2-bearer": { type: "string" },
  json: { type: "string" },
} as const;

/** It only shows an error, for which `curl` throws here. */
const ERROR_FILTER = / \|\s+jq 'if \.error_code then halt_error else \. end'/;

export class RequestShell {
  readonly #files: Readonly<Record<string, string>>;
  readonly #variables = new Map<string, string>();
  readonly #functions = new Map<string, string>();

  /** `files` has the text of each file that a command reads with `.`, by its path. */
  constructor(files: Readonly<Record<string, string>>) {
    this.#files = files;
  }

  /** Returns the output of a command. Throws if a request fails. */
  async run(text: string): Promise<string> {
    const command = text.replaceAll("\\\n", "");
    const [, functionName, body = ""] = /^(\w+)\(\) \{ (.*); \}$/s.exec(command) ?? [];
    const [, variable, value = ""] = /^(\w+)=(.*)$/s.exec(command) ?? [];
    if (functionName !== undefined) this.#functions.set(functionName, body);
    else if (variable !== undefined) this.#variables.set(variable, await this.#valueOf(value));
    else return this.#call(command);
    return "";
  }

  async #valueOf(text: string): Promise<string> {
    return text.startsWith("$(") ? this.run(text.slice(2, -1)) : this.#expand(text);
  }

  async #call(command: string): Promise<string> {
    const [, name = "", rest = ""] = /^(\S+) (.*)$/s.exec(command) ?? [];
    const body = this.#functions.get(name);
    if (body !== undefined)
      return this.run(body.replace(ERROR_FILTER, "").replace('"$@"', () => rest));
    const file = this.#files[rest];
    if (name === "." && file !== undefined) {
      for (const line of file.split("\n")) await this.run(line);
      return "";
    }
    if (name !== "curl") throw new Error(`Unknown command: ${command}`);
    const [request = "", filter] = rest.split(/ \|\s+jq /);
    const response = await curl(this.#wordsOf(request));
    return filter === undefined ? response : jq(this.#wordsOf(filter), response);
  }

  #wordsOf(text: string): string[] {
    const words = text.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g) ?? [];
    return words.map((word) => this.#expand(word));
  }

  /** Removes the quotes of a word, and replaces the variables outside single quotes. */
  #expand(word: string): string {
    return word.replaceAll(/'([^']*)'|\$(\w+)|"/g, (_, quoted = "", name?: string) => {
      const value = name === undefined ? quoted : this.#variables.get(name);
      if (value === undefined) throw new Error(`The variable ${name} is not set`);
      return value;
    });
  }
}

async function curl(args: string[]): Promise<string> {
  // A token can start with a dash. Unlike curl, `parseArgs` accepts such a value only after "=".
  const joined = args.join("\0").replace("--oauth2-bearer\0", "--oauth2-bearer=").split("\0");
  const { values, positionals } = parseArgs({
    args: joined,
    options: CURL_OPTIONS,
    allowPositionals: true,
  });
  const { json, "oauth2-bearer": token, request = json === undefined ? "GET" : "POST" } = values;
  if (positionals.length !== 1) throw new Error(`Expected one URL: ${positionals.join(" ")}`);
  const response = await fetch(positionals[0]!, {
    method: request,
    headers: {
      ...(token !== undefined && { Authorization: `Bearer ${token}` }),
      ...(json !== undefined && { "Content-Type": "application/json" }),
    },
    body: json ?? null,
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${request} ${positionals[0]}: ${response.status} ${text}`);
  return text;
}

/** Knows `.field` and `-c '{field, field}'`. */
function jq(args: readonly string[], json: string): string {
  const input = JSON.parse(json);
  const [, field, fields] = /^(?:\.(\w+)|-c \{([\w, ]+)\})$/.exec(args.join(" ")) ?? [];
  if (field !== undefined) return JSON.stringify(input[field] ?? null);
  if (fields === undefined) throw new Error(`Unknown arguments of jq: ${args.join(" ")}`);
  return JSON.stringify(Object.fromEntries(fields.split(", ").map((one) => [one, input[one]])));
}
