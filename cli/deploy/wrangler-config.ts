// Finds and reads Wrangler's configuration files. Wrangler has a reader too, but its module takes
// seconds to load.

import { existsSync, readdirSync } from "node:fs";
import { parseArgs } from "node:util";
import { parse as parseToml } from "smol-toml";
import { ancestorArguments } from "../../host/storage/data/running-processes.ts";
import { readTextFile } from "../../host/storage/text-files.ts";
import type { Env } from "../../workers/bindings/env.ts";

/** The top level of a file, or a named environment, which inherits neither vars nor bindings. */
export interface Environment {
  readonly name?: string;
  readonly compatibility_flags?: readonly string[];
  readonly workers_dev?: boolean;
  readonly route?: unknown;
  readonly routes?: readonly unknown[];
  readonly triggers?: { readonly crons?: readonly string[] };
  readonly r2_buckets?: readonly { readonly binding: string }[];
  readonly vars?: Env;
  readonly durable_objects?: {
    readonly bindings?: readonly { readonly name: string; readonly script_name?: string }[];
    readonly code_update_strategy?: object;
  };
}

export interface WranglerConfig extends Environment {
  readonly env?: Readonly<Record<string, Environment>>;
}

const USUAL_NAME = /^wrangler.*\.(toml|jsonc?)$/;
/** The configurations of other Workers in the project contain none of these words. */
const RUNS_QUORATE = /ControllerObject|RegistryObject|CONTROLLER_PROPERTIES|deploy check/;
const STRING_OR_COMMENT = /("(?:[^"\\]|\\.)*")|\/\/[^\n]*|\/\*.*?\*\//gs;
const STRING_OR_TRAILING_COMMA = /("(?:[^"\\]|\\.)*")|,(?=\s*[\]}])/g;

/**
 * The files that configure Quorate. If Wrangler runs this process and was given `--config`, that
 * option names them. Otherwise they are the files in the current folder that have a usual name.
 */
export function findConfigFiles(): string[] {
  const given = filesGivenToWrangler();
  const paths = given.length > 0 ? given : readdirSync(".").filter((name) => USUAL_NAME.test(name));
  return paths.filter((path) => RUNS_QUORATE.test(textOf(path))).sort();
}

/** Wrangler does not tell its build command which file it has read, but its own arguments do. */
function filesGivenToWrangler(): string[] {
  if (process.env.WRANGLER_COMMAND === undefined) return [];
  for (const args of ancestorArguments()) {
    if (!args.some((one) => one.endsWith("wrangler-dist/cli.js"))) continue;
    const options = { config: { type: "string", short: "c", multiple: true } } as const;
    const { config = [] } = parseArgs({ args, options, strict: false }).values;
    // Unlike Node, Wrangler also accepts `-c=file`.
    return config.map((path) => String(path).replace(/^=/, ""));
  }
  return [];
}

/** Reads TOML, or JSON with comments. Throws if the file is missing or malformed. */
export function readConfigFile(path: string): WranglerConfig {
  const text = textOf(path);
  try {
    if (path.endsWith(".toml")) return parseToml(text);
    return JSON.parse(
      text.replace(STRING_OR_COMMENT, "$1").replace(STRING_OR_TRAILING_COMMA, "$1"),
    );
  } catch (error) {
    throw new Error(`${path}: ${(error as Error).message}`);
  }
}

function textOf(path: string): string {
  if (existsSync(path)) return readTextFile(path);
  throw new Error(
    `Cannot find ${path} in ${process.cwd()}. Pass its path to \`quorate deploy check\`.`,
  );
}
