// Parses and validates the values of command-line options.

import { type Command, InvalidArgumentError, Option } from "commander";
import { clusterUrl } from "../../client/http/cluster-path.ts";
import { parseBrokerId } from "../../client/sentences/words.ts";
import {
  DELEGATION_SECRET_PROPERTY,
  isSecretProperty,
} from "../../host/storage/secrets/secret-sources.ts";
import { ID_LIST, MAX_CONTROLLERS, parseControllerIds } from "../../workers/bindings/placement.ts";
import { usageError } from "./exit-status.ts";

export function portOf(text: string): number {
  const port = Number(text);
  // Leave room for the other controllers, which use the ports that follow.
  const maxPort = 65_535 - MAX_CONTROLLERS;
  if (Number.isInteger(port) && port >= 1 && port <= maxPort) return port;
  throw new InvalidArgumentError(`Expected a port from 1 to ${maxPort}.`);
}

/** 0 stands for a free port. */
export function portOrZeroOf(text: string): number {
  return text === "0" ? 0 : portOf(text);
}

/** Parses a list of controller IDs, and sorts it in ascending order. */
export function controllerIdListOf(text: string): number[] {
  const ids = parseControllerIds(text);
  if (ids === null) throw new InvalidArgumentError(`Expected ${ID_LIST}.`);
  return ids.sort((a, b) => a - b);
}

export function addProperty(
  text: string,
  before: Record<string, string> = {},
): Record<string, string> {
  const [name, value] = pairOf(text);
  if (isSecretProperty(name)) {
    // Do not throw an InvalidArgumentError, because Commander would print the secret with it.
    throw usageError(
      `${name} is a secret, and other users can read arguments. The only secret that controllers use is ${DELEGATION_SECRET_PROPERTY}: set DELEGATION_TOKEN_SECRET_KEY or DELEGATION_TOKEN_SECRET_KEY_FILE.`,
    );
  }
  return { ...before, [name]: value };
}

/** Collects dynamic configs. */
export function addConfig(
  text: string,
  before: Record<string, string> = {},
): Record<string, string> {
  const [name, value] = pairOf(text);
  if (!isSecretProperty(name)) return { ...before, [name]: value };
  throw usageError(
    `${name} is a secret, and other users can read arguments. Use \`kafka-configs.sh --bootstrap-server <broker> --add-config-file <path>\`.`,
  );
}

function pairOf(text: string): [name: string, value: string] {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name !== undefined && value !== undefined) return [name.trim(), value];
  throw new InvalidArgumentError("Expected name=value.");
}

export function integerOf(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a non-negative integer.");
}

/** Accepts `12`, and `broker 12` as commands print it. */
export function brokerIdOf(text: string): number {
  const id = parseBrokerId(text);
  if (id !== undefined) return id;
  throw new InvalidArgumentError("Expected the ID of one broker, such as 12.");
}

/** Collects names that are separated by commas, from a repeatable option. */
export function addNames(text: string, before: readonly string[] = []): string[] {
  return [...new Set([...before, ...text.split(",").map((name) => name.trim())])];
}

/** The help of an argument that `partitionOf` reads. */
export const TOPIC_OR_PARTITION = "name of the topic, or a partition such as orders/3";

/** Accepts `orders 3`, and `orders/3` as commands print it. No topic name has a slash. */
export function partitionOf(
  name: string,
  index: number | undefined,
): [topic: string, index: number | undefined] {
  const [, topic, digits] = /^(.+)\/(\d{1,10})$/.exec(name) ?? [];
  if (topic === undefined) return [name, index];
  if (index !== undefined) throw usageError(`${name} already names a partition. Omit ${index}.`);
  return [topic, Number(digits)];
}

/** Returns the parser of an integer from 1 to `max`. */
export function countUpTo(max: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected an integer from 1 to ${max}.`);
  };
}

export function dryRunOption(): Option {
  return new Option("--dry-run", "only check whether the change is valid");
}

/**
 * `--url`, or else the variable QUORATE_URL, for the commands of a deployment on Cloudflare, which
 * has one address.
 */
export function urlOption(): Option {
  return new Option("--url <url>", "base URL of the gateway").env("QUORATE_URL").argParser(urlOf);
}

/**
 * Like `urlOption`, but allows several URLs. They stay comma-separated, which the client accepts.
 */
export function urlListOption(): Option {
  return new Option("--url <url,...>", "base URL of the gateway, or of several for failover")
    .env("QUORATE_URL")
    .argParser((text) =>
      text
        .split(",")
        .map((url) => urlOf(url.trim()))
        .join(),
    );
}

/** Adds `--cluster`, which turns the option `url` into the base URL of that cluster. */
export function withClusterOption(command: Command, { usesVariable = true } = {}): Command {
  const option = new Option("--cluster <name>", "name of the cluster in a deployment with several");
  return command
    .addOption(usesVariable ? option.env("QUORATE_CLUSTER") : option)
    .hook("preAction", () => {
      const { url, cluster } = command.opts<{ url?: string; cluster?: string }>();
      if (!cluster) return;
      if (url === undefined) throw usageError("--cluster needs --url.");
      const urls = url.split(",").map((one) => clusterUrl(one, cluster));
      command.setOptionValue("url", urls.join());
    });
}

export function logOption(): Option {
  const description = "format of the log (default: text on a terminal, otherwise json)";
  return new Option("--log <format>", description).choices(["text", "json"]);
}

export function urlOf(text: string): string {
  if (text.includes(",")) throw new InvalidArgumentError("This command takes only one URL.");
  if (URL.canParse(text) && /^(http|ws)s?:/.test(text)) return text.replace(/^ws/, "http");
  throw new InvalidArgumentError("Expected an http, https, ws or wss URL.");
}

/**
 * Throws unless the principal's type is capitalized. `broker:bridge` would not count as a broker.
 */
export function checkPrincipal(principal: string): void {
  if (/^[A-Z]\w*:./.test(principal)) return;
  throw usageError(
    `Invalid principal ${principal}. Expected a type and a name, such as User:bob or Broker:bridge.`,
  );
}

/** Collects the values of a repeatable option. */
export function addValue(text: string, before: readonly string[] = []): string[] {
  return [...before, text];
}
