// Kafka's config providers (KIP-421): `${provider:path:key}` in a value stands for a secret in a
// file or in the environment.

import { readFileSync } from "node:fs";
import { basename, join, resolve, sep } from "node:path";
import type { Properties } from "../../src/controller/config/properties/listeners.ts";
import { parseProperties } from "../../src/state/java/java-properties.ts";
import { listItems, trimJava } from "../../src/state/java/java-text.ts";
import { readTextFile } from "../storage/text-files.ts";

/** Returns undefined for a key that does not exist or that the parameters do not allow. */
type Provider = (path: string, key: string) => string | undefined;

const PROVIDERS = "config.providers";
const PACKAGE = "org.apache.kafka.common.config.provider";
const VARIABLE = /\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}/g;

/**
 * Replaces provider variables with their values, and removes the `config.providers` properties.
 *
 * Throws if a required property has a variable that cannot be resolved. (Kafka would use the
 * variable's text, even as a password.) Other properties are left unresolved, because they may be
 * meant for brokers that share the file.
 */
export function resolveConfigProviders(
  properties: Properties,
  isRequired: (property: string) => boolean = () => false,
): Map<string, string> {
  const resolved = new Map<string, string>();
  for (const [property, text] of properties) {
    if (property === PROVIDERS || property.startsWith(`${PROVIDERS}.`)) continue;
    try {
      resolved.set(property, resolveValue(properties, property, text));
    } catch (error) {
      if (isRequired(property)) throw error;
      resolved.set(property, text);
    }
  }
  return resolved;
}

function resolveValue(properties: Properties, property: string, text: string): string {
  const names = listItems(properties.get(PROVIDERS) ?? "");
  return text.replace(VARIABLE, (variable, name: string, path = "", key = "") => {
    const found = names.includes(name) ? providerOf(properties, name)(path, key) : variable;
    if (found !== undefined) return found;
    throw new Error(`Invalid ${property}: the config provider has no value for ${variable}.`);
  });
}

function providerOf(properties: Properties, name: string): Provider {
  const prefix = `${PROVIDERS}.${name}`;
  const folders = listItems(properties.get(`${prefix}.param.allowed.paths`) ?? "");
  const isAllowed = (path: string): boolean =>
    folders.length === 0 || folders.some((folder) => isWithin(path, folder));
  const className = trimJava(properties.get(`${prefix}.class`) ?? "");
  switch (className) {
    case `${PACKAGE}.FileConfigProvider`:
      return (path, key) =>
        isAllowed(path)
          ? parseProperties(readTextFile(path, `${path} for a config provider`)).get(key)
          : undefined;
    case `${PACKAGE}.DirectoryConfigProvider`:
      return (path, key) =>
        basename(key) === key && isAllowed(join(path, key))
          ? readValue(join(path, key))
          : undefined;
    case `${PACKAGE}.EnvVarConfigProvider`: {
      const pattern = trimJava(properties.get(`${prefix}.param.allowlist.pattern`) ?? ".*");
      const allowed = new RegExp(`^(?:${pattern})$`);
      return (path, key) => (path === "" && allowed.test(key) ? process.env[key] : undefined);
    }
    default:
      throw new Error(
        `Unsupported property ${prefix}.class=${className}: expected FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider of ${PACKAGE}. Quorate cannot fetch secrets with Java code. Export them from your secret store to files instead.`,
      );
  }
}

function isWithin(path: string, folder: string): boolean {
  return (resolve(path) + sep).startsWith(join(resolve(folder), sep));
}

/** Keeps even a byte order mark, as Kafka does, because brokers must get the same secret. */
function readValue(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new Error(`Cannot read ${path} for a config provider: ${code}.`);
  }
}
