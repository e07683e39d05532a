// Reads the JAAS file that KAFKA_OPTS names. As in Kafka, it applies wherever `sasl.jaas.config` is
// not set.

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { sep } from "node:path";
import type { Properties } from "../../src/controller/config/properties/listeners.ts";
import {
  jaasProperty,
  listenerSecurity,
  voterMechanism,
} from "../../src/controller/config/properties/sasl-config.ts";
import {
  isPasswordModule,
  type JaasConfig,
  jaasConfigText,
  loginModuleOf,
  PLAIN_MODULE,
  parseJaasFile,
  SCRAM_MODULE,
  USER_PREFIX,
} from "../../src/protocol/sasl/jaas-config.ts";

const FILE_PROPERTY = "java.security.auth.login.config";
const LOGIN_OPTIONS = ["username", "password"];

/**
 * Fills in missing `sasl.jaas.config` properties from the JAAS file, for each mechanism of each
 * controller listener. The KafkaServer entry also supplies the credentials with which controllers
 * log in to each other. Throws if the file is needed and invalid.
 */
export function withJaasFile(properties: Properties): Map<string, string> {
  const completed = new Map(properties);
  for (const { name, mechanisms } of listenerSecurity(properties).values()) {
    for (const { mechanism } of mechanisms.values()) {
      const property = jaasProperty(name, mechanism);
      if (properties.has(property)) continue;
      const entry = readJaasEntry([`${name.toLowerCase()}.KafkaServer`, "KafkaServer"], mechanism);
      if (entry === null) continue;
      const isLogin = mechanism === voterMechanism(properties);
      const applies = (option: string): boolean =>
        option.startsWith(USER_PREFIX)
          ? mechanism === "PLAIN"
          : isLogin && LOGIN_OPTIONS.includes(option);
      const options = new Map([...entry].filter(([option]) => applies(option)));
      const loginModule = loginModuleOf(mechanism);
      completed.set(property, jaasConfigText({ loginModule, options }));
    }
  }
  return completed;
}

/**
 * Returns the PLAIN and SCRAM options of the first entry in `names` that the JAAS file contains, or
 * null if KAFKA_OPTS names no file. If several login modules set an option, the first module for
 * `mechanism` wins.
 *
 * Throws if the file is invalid or has no such entry. The message never contains a password.
 */
export function readJaasEntry(
  names: readonly string[],
  mechanism: string,
): ReadonlyMap<string, string> | null {
  const system = systemProperties();
  const given = system.get(FILE_PROPERTY);
  if (given === undefined) return null;
  // A second equals sign tells Java to ignore its default files.
  const location = expand(given.replace(/^=/, ""), system, `${FILE_PROPERTY} in KAFKA_OPTS`);
  const source = `JAAS file ${location}`;
  const entries = parseJaasFile(readLocation(location), source);
  const entry = names.map((name) => entries.get(name) ?? []).find(({ length }) => length > 0);
  const modules: readonly JaasConfig[] = entry?.filter(isPasswordModule) ?? [];
  if (modules.length === 0) {
    throw new Error(
      `Invalid ${source}: expected an entry ${names.join(" or ")} with ${PLAIN_MODULE} or ${SCRAM_MODULE}.`,
    );
  }
  const own = modules.filter(({ loginModule }) => loginModule === loginModuleOf(mechanism));
  const options = new Map<string, string>();
  for (const [name, value] of [...own, ...modules].flatMap((module) => [...module.options])) {
    if (!options.has(name))
      options.set(name, expand(value, system, `option ${name} in the ${source}`));
  }
  return options;
}

/** Kafka's scripts split the variable at whitespace, and do not interpret quotes. */
function systemProperties(): Properties {
  const properties = new Map<string, string>([["/", sep]]);
  for (const word of (process.env.KAFKA_OPTS ?? "").split(/\s+/)) {
    const [, name, value = ""] = /^-D([^=]+)(?:=(.*))?$/.exec(word) ?? [];
    if (name !== undefined) properties.set(name, value);
  }
  return properties;
}

/** Replaces the references to system properties, as Java does. Text in double braces stays. */
function expand(text: string, system: Properties, source: string): string {
  return text.replace(/\$\{\{.*?(?:\}\}|$)|\$\{([^}]*)\}/gs, (match, name?: string) => {
    if (name === undefined) return match;
    const value = system.get(name) ?? (name === "user.home" ? homedir() : undefined);
    if (value !== undefined) return value;
    throw new Error(
      `Invalid ${source}: it refers to a system property that is not set. Add its -D option to KAFKA_OPTS.`,
    );
  });
}

function readLocation(location: string): string {
  // Java resolves "file:name" against the working directory.
  const path = location.startsWith("file:/") ? new URL(location) : location.replace(/^file:/, "");
  try {
    // Java also tolerates invalid UTF-8 in this file, such as a comment in ISO 8859-1.
    return new TextDecoder().decode(readFileSync(path));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new Error(`Cannot read the JAAS file ${location}, which KAFKA_OPTS names: ${code}.`);
  }
}
