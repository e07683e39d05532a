/**
 * The properties that say which controller a process is, and where it finds its data and its
 * quorum. The rules, defaults and messages are those of Kafka's KafkaConfig and QuorumConfig.
 */

import { listItems, parseInteger, trimJava } from "../../../state/java/java-text.ts";
import { NODE_PROPERTIES } from "./definitions/listener-properties.ts";
import {
  type ControllerListeners,
  controllerListeners,
  MAX_PORT,
  type Properties,
} from "./listeners.ts";

export interface Address {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

export interface StaticVoter extends Address {
  readonly id: number;
}

export interface HttpListener extends Address {
  readonly protocol: "http" | "https";
}

export interface NodeConfig extends ControllerListeners {
  /** node.id, or its synonym broker.id. */
  readonly nodeId: number;
  /** log.dirs, or else log.dir. Not empty. */
  readonly logDirs: readonly string[];
  /** metadata.log.dir, or else the first of `logDirs`. */
  readonly metadataLogDir: string;
  /** controller.quorum.voters, ordered by ID. Includes this node unless it is empty. */
  readonly voters: readonly StaticVoter[];
  /** controller.quorum.bootstrap.servers. Can be empty only if there are `voters`. */
  readonly bootstrapServers: readonly Address[];
  /** quorate.http.listener. An empty host means all interfaces. */
  readonly httpListener: HttpListener;
}

export const HTTP_LISTENER_PROPERTY = "quorate.http.listener";
/** Matches the prefix with which an `ssl.*` property applies only to the HTTPS listener. */
export const HTTPS_PREFIX = /^quorate\.http\.(?=ssl\.)/;
const VOTERS = "controller.quorum.voters";
export const BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
/** Kafka accepts and ignores a scheme. */
const ADDRESS = /^(?:[\w%.-]*:\/\/)?\[?([\w%.:-]*)\]?:(\d+)$/;
const HTTP_LISTENER = /^(https?):\/\/(?:\[([\w%.:]+)\]|([\w.-]*))(?::(\d+))?\/?$/i;

/** Throws a RangeError that names the invalid property. */
export function nodeConfig(properties: Properties): NodeConfig {
  checkRoles(properties.get("process.roles") ?? "");
  const nodeId = nodeIdOf(properties);
  const voters = staticVoters(properties);
  const bootstrapServers = bootstrapServersOf(properties);
  if (voters.length === 0 && bootstrapServers.length === 0) {
    throw new RangeError(
      `If using process.roles, either ${BOOTSTRAP_SERVERS} must contain the set of bootstrap controllers or ${VOTERS} must contain a parseable set of controllers.`,
    );
  }
  const ids = voters.map(({ id }) => id);
  if (ids.length > 0 && !ids.includes(nodeId)) {
    throw new RangeError(
      `If process.roles contains the 'controller' role, the node id ${nodeId} must be included in the set of voters ${VOTERS}=Set(${ids.join(", ")})`,
    );
  }
  const logDirs = listItems(
    properties.get("log.dirs") ?? properties.get("log.dir") ?? NODE_PROPERTIES["log.dir"].byDefault,
  ).filter((path) => path !== "");
  if (logDirs[0] === undefined) {
    throw new RangeError("At least one log directory must be defined via log.dirs or log.dir.");
  }
  return {
    nodeId,
    ...controllerListeners(
      properties,
      voters.find(({ id }) => id === nodeId),
    ),
    logDirs,
    metadataLogDir: trimJava(properties.get("metadata.log.dir") ?? "") || logDirs[0],
    voters,
    bootstrapServers,
    httpListener: httpListener(properties),
  };
}

/** controller.quorum.bootstrap.servers. Throws a RangeError. */
export function bootstrapServersOf(properties: Properties): Address[] {
  return listItems(properties.get(BOOTSTRAP_SERVERS) ?? "").map((entry) =>
    parseAddress(entry, { property: BOOTSTRAP_SERVERS, entry, form: "{host}:{port}" }),
  );
}

/**
 * controller.quorum.voters, ordered by id. As in Kafka, the last entry of an id counts. Throws a
 * RangeError.
 */
export function staticVoters(properties: Properties): StaticVoter[] {
  const form = "{id}@{host}:{port}";
  const voters = new Map<number, StaticVoter>();
  for (const entry of listItems(properties.get(VOTERS) ?? "")) {
    const [idText = "", address, ...rest] = entry.split("@");
    if (address === undefined || rest.length > 0) {
      throw new RangeError(
        `Invalid configuration value for ${VOTERS}. Each entry should be in the form \`${form}\`.`,
      );
    }
    const id = Number(parseInteger(idText, "INT") ?? -1);
    if (id < 0) {
      throw new RangeError(`Failed to parse voter ID as an integer from ${idText} in ${VOTERS}`);
    }
    voters.set(id, { id, ...parseAddress(address, { property: VOTERS, entry, form }) });
  }
  return [...voters.values()].sort((a, b) => a.id - b.id);
}

function parseAddress(
  text: string,
  { property, entry, form }: Readonly<Record<"property" | "entry" | "form", string>>,
): Address {
  const [, host, digits] = ADDRESS.exec(text) ?? [];
  const port = Number(digits);
  if (host !== undefined && port <= MAX_PORT) return { host, port };
  throw new RangeError(
    `Failed to parse host ${host === undefined ? "name" : "port"} from entry ${entry} for the configuration ${property}. Each entry should be in the form \`${form}\`.`,
  );
}

function checkRoles(text: string): void {
  const roles = listItems(text);
  if (roles.length === 0) {
    throw new RangeError(
      'Missing required configuration "process.roles" which has no default value.',
    );
  }
  if (roles.every((role) => role === "controller")) return;
  throw new RangeError(
    `Invalid process.roles=${text}: expected controller. Run brokers as separate Apache Kafka processes.`,
  );
}

function nodeIdOf(properties: Properties): number {
  const [nodeId, brokerId] = ["node.id", "broker.id"].map((name) => {
    const text = properties.get(name);
    if (text === undefined) return undefined;
    const id = parseInteger(trimJava(text), "INT");
    if (id !== null && id >= 0n) return Number(id);
    const reason = id === null ? "Not a number of type INT" : "Value must be at least 0";
    throw new RangeError(`Invalid value ${text} for configuration ${name}: ${reason}`);
  });
  const id = nodeId ?? brokerId;
  if (id === undefined) {
    throw new RangeError('Missing required configuration "node.id" which has no default value.');
  }
  if (id === (brokerId ?? id)) return id;
  throw new RangeError("You must set `node.id` to the same value as `broker.id`.");
}

function httpListener(properties: Properties): HttpListener {
  const text = trimJava(
    properties.get(HTTP_LISTENER_PROPERTY) ?? NODE_PROPERTIES[HTTP_LISTENER_PROPERTY].byDefault,
  );
  const [, scheme, ipv6, host = "", digits] = HTTP_LISTENER.exec(text) ?? [];
  const protocol = scheme?.toLowerCase() === "https" ? "https" : "http";
  const port = Number(digits ?? (protocol === "https" ? 443 : 80));
  if (scheme !== undefined && port <= MAX_PORT) return { protocol, host: ipv6 ?? host, port };
  throw new RangeError(
    `Invalid ${HTTP_LISTENER_PROPERTY}=${text}: expected http://<host>:<port> or https://<host>:<port>`,
  );
}
