// The value of `--add-scram`, with the rules and messages of Kafka's ScramParser. No message
// repeats a password.

import { pbkdf2Sync, randomBytes } from "node:crypto";
import type { BootstrapCredential } from "../../../src/controller/call-data/format-document.ts";
import { MAX_ITERATIONS, MIN_ITERATIONS } from "../../../src/protocol/sasl/scram-proofs.ts";
import { scramKeys } from "../../../src/state/credentials/scram-keys.ts";
import { parseInteger, splitJava } from "../../../src/state/java/java-text.ts";

/** `number` is the mechanism's code in a UserScramCredentialRecord. */
const MECHANISMS = new Map([
  ["SCRAM-SHA-256", { number: 1, hash: "sha256", hashBytes: 32 }],
  ["SCRAM-SHA-512", { number: 2, hash: "sha512", hashBytes: 64 }],
]);
const COMPONENTS = ["name", "salt", "iterations", "password", "saltedpassword"];
const BASE64 = /^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}(==)?|[A-Za-z\d+/]{3}=?)?$/;
const SALT_BYTES = 24;

/**
 * Parses `SCRAM-SHA-256=[name=alice,password=secret]` into the keys that a server stores. Throws
 * for invalid text.
 */
export function parseScramArgument(text: string): BootstrapCredential {
  const [, mechanismName, list = ""] = /^([^=[]*)=(.*)$/s.exec(text.trim()) ?? [];
  if (mechanismName === undefined) throw new Error("Failed to find equals sign in SCRAM argument");
  const mechanism = MECHANISMS.get(mechanismName);
  if (mechanism === undefined)
    throw new Error(`The add-scram mechanism ${mechanismName} is not supported.`);
  const components = componentsOf(list);
  const name = components.get("name");
  if (name === undefined) throw new Error("You must supply 'name' to add-scram");
  const iterations = iterationsOf(components.get("iterations"), mechanismName);
  const givenSalt = bytesOf(components, "salt");
  const salt = givenSalt ?? randomBytes(SALT_BYTES);
  const password = components.get("password");
  const saltedPassword =
    password === undefined
      ? bytesOf(components, "saltedpassword")
      : pbkdf2Sync(password, salt, iterations, mechanism.hashBytes, mechanism.hash);
  const keys =
    password === "" ? null : saltedPassword && scramKeys(mechanism.number, saltedPassword);
  if (keys === null)
    throw new Error("You must supply one of 'password' or 'saltedpassword' to add-scram");
  if (password === undefined && givenSalt === null)
    throw new Error("You must supply 'salt' with 'saltedpassword' to add-scram");
  return {
    name,
    mechanism: mechanism.number,
    salt: salt.toString("hex"),
    storedKey: Buffer.from(keys.storedKey).toString("hex"),
    serverKey: Buffer.from(keys.serverKey).toString("hex"),
    iterations,
  };
}

function componentsOf(list: string): ReadonlyMap<string, string> {
  if (!list.startsWith("[")) throw new Error("Expected configuration string to start with [");
  if (!list.endsWith("]")) throw new Error("Expected configuration string to end with ]");
  const components = new Map<string, string>();
  for (const component of splitJava(list.slice(1, -1), ",")) {
    const [, name, value = ""] = /^([^=]*)=(.*)$/s.exec(component) ?? [];
    if (name === undefined)
      throw new Error("No equals sign found in SCRAM component. A value cannot contain a comma.");
    components.set(name, value.replace(/^"(.*)"$/s, "$1"));
  }
  const unknown = [...components.keys()].filter((name) => !COMPONENTS.includes(name)).sort();
  if (unknown.length > 0) throw new Error(`Unknown SCRAM configurations: ${unknown.join(", ")}`);
  return components;
}

function iterationsOf(text: string | undefined, mechanism: string): number {
  const iterations = text === undefined ? MIN_ITERATIONS : parseInteger(text, "INT");
  if (iterations === null) throw new Error(`Failed to parse iterations count: ${text}`);
  if (iterations >= MIN_ITERATIONS && iterations <= MAX_ITERATIONS) return Number(iterations);
  const bound = iterations < MIN_ITERATIONS ? `>= ${MIN_ITERATIONS}` : `<= ${MAX_ITERATIONS}`;
  throw new Error(`The 'iterations' value must be ${bound} for add-scram using ${mechanism}`);
}

function bytesOf(components: ReadonlyMap<string, string>, name: string): Buffer | null {
  const text = components.get(name);
  if (text === undefined) return null;
  if (!BASE64.test(text)) throw new Error(`Failed to decode given ${name}: expected base64`);
  return Buffer.from(text, "base64");
}
