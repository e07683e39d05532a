// The properties of `quorate start`, which refuses those that would lock out the brokers or the
// administrator. For that, and to protect the HTTP API, it must know the kept properties before the
// controllers run. The folder therefore has a copy, which each start names to them.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  ADMIN_PRINCIPAL,
  superUsersProblem,
} from "../../../src/controller/config/administrator.ts";
import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import {
  AUTHORIZER,
  KEPT_NAMES,
  KEPT_PROPERTIES,
  omittedValues,
  type PropertyValues,
  parseSettings,
  settingsOf,
  valuesToKeep,
} from "../../../src/controller/config/kept-properties.ts";
import { ANONYMOUS } from "../../../src/state/model/principal.ts";
import { AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { reportIgnoredProperties } from "../../output/ignored-properties.ts";
import { localProperties } from "../secrets/local-access.ts";
import { writeDurableFile } from "../secrets/private-files.ts";

/** Has a line `name=value` for each kept value. */
const FILE = "protection";
/** The line that confirms the kept `super.users`. */
const RESTRICT_ANONYMOUS = "--restrict-anonymous";
/** Unlike a deployment, `quorate start` requires no tokens by default, so it keeps that too. */
const NAMES = [...KEPT_PROPERTIES, AUTHENTICATION_REQUIRED];
/** This is never kept, because it also turns off the local token. */
const OFF = `${AUTHENTICATION_REQUIRED}=false`;

interface PropertyOptions {
  readonly properties?: PropertyValues;
  readonly restrictAnonymous?: boolean;
  readonly processes?: boolean;
}

export interface StartProperties {
  /** The given properties, and the kept values that they leave out. */
  readonly properties: PropertyValues;
  /** Stores the values. Call it before a controller runs with them, so that a crash loses none. */
  keep(): void;
  /** After a failed start, stops requiring tokens if that was new, since there may be none. */
  revert(): void;
}

/** Throws for an invalid property. A controller would only log the error. */
export function checkProperties(
  { properties = {} }: PropertyOptions,
  print: (line: string) => void,
): void {
  controllerConfig(localProperties(properties));
  reportIgnoredProperties(new Map(Object.entries(properties)), null, print);
}

/** Reads a locked data folder. Throws if the properties would lock someone out. */
export function startProperties(
  data: string,
  { properties: named = {}, restrictAnonymous = false, processes = false }: PropertyOptions,
  print: (line: string) => void,
): StartProperties {
  const path = join(data, FILE);
  const before = existsSync(path) ? readFileSync(path, "utf8") : null;
  const kept = keptInFolder(data) ?? {};
  const omitted = omittedValues(kept, named);
  const names = Object.keys(omitted).join();
  if (names !== "")
    print(
      `Keeping ${settingsOf(omitted).join(", ")}. To change a value, pass another with --property.`,
    );
  const properties = { ...omitted, ...named, ...(names !== "" && { [KEPT_NAMES]: names }) };
  const config = controllerConfig(localProperties(properties));
  const isRestricted = config.authorizerEnabled && !config.superUsers.has(ANONYMOUS);
  if (isRestricted && processes) {
    throw new Error(
      `With --processes the controllers connect to each other as ${ANONYMOUS}. Add that principal to super.users, or omit --processes.`,
    );
  }
  if (isRestricted && !restrictAnonymous && !before?.split("\n").includes(RESTRICT_ANONYMOUS)) {
    const ifKept =
      AUTHORIZER in named
        ? ""
        : ` This cluster keeps the authorizer of its last start, or of the source of its restore. To run without one, pass --property ${AUTHORIZER}=`;
    throw new Error(
      `Brokers on this machine connect as ${ANONYMOUS}, and exit if the authorizer refuses them. Use --property 'super.users=${ADMIN_PRINCIPAL};${ANONYMOUS}', or ${RESTRICT_ANONYMOUS} if all brokers use a bridge or have ACLs.${ifKept}`,
    );
  }
  const problem = superUsersProblem(config, ADMIN_PRINCIPAL);
  if (problem !== null) throw new Error(problem);
  return {
    properties,
    keep: () => keepInFolder(data, properties, isRestricted),
    revert: () =>
      keepInFolder(
        data,
        { ...valuesToKeep(properties), ...valuesToKeep(kept, [AUTHENTICATION_REQUIRED]) },
        isRestricted,
      ),
  };
}

/** Undefined if neither `quorate start` nor a restore has used the folder. */
export function keptInFolder(data: string): PropertyValues | undefined {
  const path = join(data, FILE);
  return existsSync(path)
    ? parseSettings(readFileSync(path, "utf8").split(/\r?\n/), NAMES)
    : undefined;
}

export function keepInFolder(data: string, properties: PropertyValues, isRestricted = false): void {
  const lines = settingsOf(valuesToKeep(properties, NAMES))
    .filter((line) => line.toLowerCase() !== OFF)
    // A list of super users may span several lines.
    .map((line) => line.replace(/[\r\n]/g, " "));
  if (isRestricted) lines.push(RESTRICT_ANONYMOUS);
  writeDurableFile(join(data, FILE), lines.map((line) => `${line}\n`).join(""));
}
