// The workerd configuration of a process: the Worker with its Durable Objects on local disk, and sockets on loopback. The
// process runs one controller, with a service binding to each other process, or all controllers of the quorum.

import { resolve } from "node:path";
import { DELEGATION_SECRET_PROPERTY, isSecretProperty } from "../secrets/secret-sources.ts";
import { LOOPBACK } from "./ports.ts";

interface ProcessConfig {
  httpPort: number;
  /** The Kafka port of each controller in this process, by id. */
  kafkaPorts: ReadonlyMap<number, number>;
  /** Null when all controllers run in this process. */
  peers: PeerAddresses | null;
  /** The folder of the process; the databases are in a folder below it. */
  folder: string;
  /** Properties of the controllers, by Kafka's names. */
  properties: Readonly<Record<string, string>>;
  /** The result of `secretsOf`. The configuration contains only the names. */
  secrets: Readonly<Record<string, string>>;
}

/** How the only controller of a process and those of other processes reach each other. */
interface PeerAddresses {
  controllerId: number;
  /** The Unix socket at which this process accepts calls of the others. */
  path: string;
  /** The socket of each other controller, by controller id. */
  others: ReadonlyMap<number, string>;
}

/** The behaviour of the runtime, as in wrangler.toml, with the field names of workerd and Miniflare. */
export const COMPATIBILITY = {
  compatibilityDate: "2026-10-01",
  compatibilityFlags: ["no_nodejs_compat", "no_nodejs_compat_v2"],
};

/** The file with the Worker's source, in the folder of the configuration. */
export const WORKER_FILE = "worker.js";

/** The folder of the databases, in the folder of the process. */
export const STORAGE_FOLDER = "storage";

/** Part of the names of the database files. A change would make the databases of existing clusters unreachable. */
export const UNIQUE_KEY = "quorate-controller";

/** The variable that says, by controller id, why a database was replaced with an empty one. It can change at each start. */
export const LOST_STORAGE = "LOST_STORAGE";

// The CONNECT host with which both ends of a peer link select RPC instead of HTTP.
const PEER_LINK = "quorate-peer";

/** The secret bindings of the Worker by name. They reach workerd as environment variables, so no file contains them. */
export function secretsOf({
  properties,
  bootstrapToken,
}: {
  readonly properties?: Readonly<Record<string, string>>;
  readonly bootstrapToken?: string | undefined;
}): Record<string, string> {
  const delegationSecret = properties?.[DELEGATION_SECRET_PROPERTY];
  return {
    ...(bootstrapToken !== undefined && { BOOTSTRAP_TOKEN: bootstrapToken }),
    ...(delegationSecret !== undefined && { DELEGATION_TOKEN_SECRET_KEY: delegationSecret }),
  };
}

/** Returns the configuration as Cap'n Proto text. */
export function processConfig(config: ProcessConfig): string {
  const { peers, kafkaPorts } = config;
  const others = [...(peers?.others ?? [])].sort(([a], [b]) => a - b);
  const services = others.map(([id, path]) => externalPeer(id, path));
  const sockets = [
    `(name = "http", address = "${LOOPBACK}:${config.httpPort}", http = (), service = "worker")`,
    ...[...kafkaPorts].map(([id, port]) => {
      return `(name = "kafka-${id}", address = "${LOOPBACK}:${port}", tcp = (), service = (name = "worker", entrypoint = "KafkaEntrypoint"))`;
    }),
    ...(peers === null ? [] : [peerSocket(peers.path)]),
  ];
  return workerdConfig({ ...config, services, sockets, bindings: bindings(config) });
}

/** What differs between the hosts, as Cap'n Proto text. */
interface HostParts extends Pick<ProcessConfig, "folder" | "secrets"> {
  readonly services: readonly string[];
  readonly sockets: readonly string[];
  readonly bindings: readonly string[];
}

/** Returns the configuration of any local host as Cap'n Proto text. The Worker can reach only the services in `parts`. */
export function workerdConfig(parts: HostParts): string {
  const { folder, secrets, sockets } = parts;
  const services = [
    '(name = "worker", worker = .worker)',
    `(name = "storage", disk = (path = ${quoted(resolve(folder, STORAGE_FOLDER))}, writable = true))`,
    // The default service needs the system's CA certificates, without which workerd does not start.
    '(name = "internet", network = (allow = []))',
    ...parts.services,
  ];
  const allBindings = [
    '(name = "CONTROLLER", durableObjectNamespace = "ControllerObject")',
    '(name = "LOG_LINES_TOGETHER", text = "true")',
    ...[...Object.keys(secrets), LOST_STORAGE].map(
      (name) => `(name = "${name}", fromEnvironment = "${name}")`,
    ),
    ...parts.bindings,
  ];
  return `using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    ${services.join(",\n    ")}
  ],
  sockets = [
    ${sockets.join(",\n    ")}
  ]
);

const worker :Workerd.Worker = (
  modules = [(name = "${WORKER_FILE}", esModule = embed "${WORKER_FILE}")],
  compatibilityDate = "${COMPATIBILITY.compatibilityDate}",
  compatibilityFlags = ${JSON.stringify(COMPATIBILITY.compatibilityFlags)},
  bindings = [
    ${allBindings.join(",\n    ")}
  ],
  durableObjectNamespaces = [
    (className = "ControllerObject", uniqueKey = "${UNIQUE_KEY}", enableSql = true)
  ],
  durableObjectStorage = (localDisk = "storage")
);
`;
}

function bindings({ kafkaPorts, peers, properties }: ProcessConfig): string[] {
  const controllerIds = Object.fromEntries([...kafkaPorts].map(([id, port]) => [port, id]));
  const texts: Record<string, string> = {};
  if (peers === null) texts.CONTROLLER_IDS = [...kafkaPorts.keys()].join();
  else texts.CONTROLLER_ID = String(peers.controllerId);
  const withoutSecrets = Object.fromEntries(
    Object.entries(properties).filter(([name]) => !isSecretProperty(name)),
  );
  return [
    `(name = "KAFKA_PORTS", json = ${quoted(JSON.stringify(controllerIds))})`,
    `(name = "CONTROLLER_PROPERTIES", json = ${quoted(JSON.stringify(withoutSecrets))})`,
    ...Object.entries(texts).map(([name, text]) => `(name = "${name}", text = ${quoted(text)})`),
    ...[...(peers?.others.keys() ?? [])].map((id) => {
      return `(name = "PEER_${id}", service = "peer-${id}")`;
    }),
  ];
}

function peerSocket(path: string): string {
  const service = '(name = "worker", entrypoint = "PeerEntrypoint")';
  return `(name = "peer", address = ${quoted(`unix:${path}`)},
      http = (capnpConnectHost = "${PEER_LINK}"), service = ${service})`;
}

function externalPeer(controllerId: number, path: string): string {
  const link = `http = (capnpConnectHost = "${PEER_LINK}")`;
  return `(name = "peer-${controllerId}", external = (address = ${quoted(`unix:${path}`)}, ${link}))`;
}

/** A string literal of Cap'n Proto. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}
