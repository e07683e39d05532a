// The workerd configuration of a process: the Worker with its Durable Objects on local disk, and sockets on loopback. The
// process runs one controller, with a listener for the other voters, or all controllers of the quorum.

import { resolve } from "node:path";
import { LOOPBACK } from "../network/ports.ts";
import { DELEGATION_SECRET_PROPERTY, isSecretProperty } from "../storage/secrets/secret-sources.ts";
import { VOTER_NAME } from "./voter-certificate.ts";

interface ProcessConfig {
  httpPort: number;
  /** The Kafka port of each controller in this process, by id. */
  kafkaPorts: ReadonlyMap<number, number>;
  /** The Kafka ports on which the process listens. By default those of its controllers. */
  listeningPorts?: readonly number[];
  /** Absent if no controller can be added. */
  host?: HostSockets | undefined;
  /** Null when all controllers run in this process. */
  own: OwnProcess | null;
  /** The folder of the process; the databases are in a folder below it. */
  folder: string;
  /** Properties of the controllers, by Kafka's names. */
  properties: Readonly<Record<string, string>>;
  /** The result of `secretsOf`. The configuration contains only the names. */
  secrets: Readonly<Record<string, string>>;
}

/** The Unix sockets between `quorate start` and a process. Their folder must be private. */
export interface HostSockets {
  /** On which the host listens for the requests that create and delete controllers. */
  readonly lifecyclePath: string;
  /** See `hostSocket`. Only for the process with all controllers, like the next field. */
  readonly hostPath?: string;
  /** By Kafka port, the socket to which the host forwards it. */
  readonly forwardedPorts?: ReadonlyMap<number, string>;
}

/** The ports of a process with one controller. */
export interface SlotPorts {
  readonly httpPort: number;
  readonly kafkaPort: number;
  /** Of the listener that only the other voters can use. */
  readonly voterPort: number;
}

export interface ControllerPorts extends SlotPorts {
  readonly id: number;
}

interface OwnProcess {
  readonly controllerId: number;
  /** See `hostSocket`. */
  readonly hostPath: string;
  /** All controllers, including this one. */
  readonly controllers: readonly ControllerPorts[];
  /** Their ports, and those of the controllers that can be added while this process runs. */
  readonly slots: readonly SlotPorts[];
}

/** The behaviour of the runtime, as in wrangler.toml, with the field names of workerd and Miniflare. */
export const COMPATIBILITY = {
  compatibilityDate: "2026-10-01",
  compatibilityFlags: ["no_nodejs_compat", "no_nodejs_compat_v2", "no_web_socket_compression"],
};

/** The file with the Worker's source, in the folder of the configuration. */
export const WORKER_FILE = "worker.js";

/** The file with the result of `newVoterCertificate`, in the same folder. */
export const VOTER_FILE = "voter.pem";

/** The folder of the databases, in the folder of the process. */
export const STORAGE_FOLDER = "storage";

/** Part of the names of the database files. A change would make the databases of existing clusters unreachable. */
export const UNIQUE_KEY = "quorate-controller";

/** The variable that says, by controller id, why a database was replaced with an empty one. It can change at each start. */
export const LOST_STORAGE = "LOST_STORAGE";

/** Both sides of a connection between voters present the certificate of this start, and trust no other. */
const VOTER_TLS = `tlsOptions = (keypair = (privateKey = embed "${VOTER_FILE}", certificateChain = embed "${VOTER_FILE}"),
      trustedCertificates = [embed "${VOTER_FILE}"], requireClientCerts = true, minVersion = tls1Dot3)`;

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
  const { own, host, kafkaPorts, properties, listeningPorts = [...kafkaPorts.values()] } = config;
  const ids = own?.controllers.map(({ id }) => id) ?? [...kafkaPorts.keys()];
  const idsByPort = [...kafkaPorts].map(([id, port]) => [port, id] as const);
  const withoutSecrets = Object.entries(properties).filter(([name]) => !isSecretProperty(name));
  const parts = own === null ? { services: [], sockets: [], bindings: [] } : ownProcessParts(own);
  const sockets = [
    `(name = "http", address = "${LOOPBACK}:${config.httpPort}", http = (), service = "worker")`,
    ...listeningPorts.map((port) => {
      return `(name = "kafka-${port}", address = "${LOOPBACK}:${port}", tcp = (), service = (name = "worker", entrypoint = "KafkaEntrypoint"))`;
    }),
    ...[...(host?.forwardedPorts ?? [])].map(([port, path]) => {
      const props = `props = (json = ${quoted(JSON.stringify({ port }))})`;
      return `(name = "kafka-${port}", address = ${quoted(`unix:${path}`)}, tcp = (), service = (name = "worker", entrypoint = "KafkaEntrypoint", ${props}))`;
    }),
    ...(host?.hostPath === undefined ? [] : [hostSocket(host.hostPath)]),
    ...parts.sockets,
  ];
  const bindings = [
    jsonBinding("KAFKA_PORTS", idsByPort),
    jsonBinding("CONTROLLER_PROPERTIES", withoutSecrets),
    `(name = "CONTROLLER_IDS", text = "${ids.join()}")`,
    ...parts.bindings,
  ];
  const services = [...parts.services];
  if (host !== undefined) {
    services.push(
      `(name = "lifecycle", external = (address = ${quoted(`unix:${host.lifecyclePath}`)}, http = ()))`,
    );
    bindings.push('(name = "HOST", service = "lifecycle")');
  }
  return workerdConfig({ ...config, services, sockets, bindings });
}

function ownProcessParts({
  controllerId,
  hostPath,
  controllers,
  slots,
}: OwnProcess): Record<"services" | "sockets" | "bindings", string[]> {
  const services: string[] = [];
  const sockets = [hostSocket(hostPath)];
  const ports = controllers.map(({ id, voterPort }) => [id, voterPort] as const);
  const bindings = [
    `(name = "CONTROLLER_ID", text = "${controllerId}")`,
    jsonBinding("VOTER_PORTS", ports),
    jsonBinding(
      "VOTER_SLOTS",
      slots.map(({ kafkaPort, voterPort }) => [kafkaPort, voterPort]),
    ),
  ];
  const ownPort = controllers.find(({ id }) => id === controllerId)?.voterPort;
  for (const { httpPort, voterPort } of slots) {
    const address = `address = "${LOOPBACK}:${voterPort}"`;
    if (voterPort === ownPort) {
      sockets.push(
        `(name = "voters", ${address}, tcp = (${VOTER_TLS}), service = (name = "worker", entrypoint = "VoterEntrypoint"))`,
      );
      continue;
    }
    services.push(
      `(name = "voter-${voterPort}", external = (${address}, tcp = (${VOTER_TLS}, certificateHost = "${VOTER_NAME}")))`,
      `(name = "gateway-${voterPort}", external = (address = "${LOOPBACK}:${httpPort}", http = ()))`,
    );
    bindings.push(
      `(name = "VOTER_AT_${voterPort}", service = "voter-${voterPort}")`,
      `(name = "GATEWAY_AT_${voterPort}", service = "gateway-${voterPort}")`,
    );
  }
  return { services, sockets, bindings };
}

/** The Unix socket through which the host starts and stops the controllers of a process. Its folder must be private. */
export function hostSocket(path: string): string {
  return `(name = "host", address = ${quoted(`unix:${path}`)}, http = (), service = (name = "worker", entrypoint = "HostEntrypoint"))`;
}

/** What differs between the hosts, as Cap'n Proto text. */
interface HostParts extends Pick<ProcessConfig, "secrets"> {
  /** Null for a process without controllers, which gets no storage. */
  readonly folder: string | null;
  readonly services: readonly string[];
  readonly sockets: readonly string[];
  readonly bindings: readonly string[];
}

/**
 * A stream that has failed keeps its error as a root of the garbage collector. An asynchronous stack trace refers to the functions
 * that await the read, and through them to the stream, so an aborted connection would never be freed.
 */
const V8_FLAGS = ["--no-async-stack-traces"];

/** Returns the configuration of any local host as Cap'n Proto text. The Worker can reach only the services in `parts`. */
export function workerdConfig(parts: HostParts): string {
  const { folder, secrets, sockets } = parts;
  const storage = folder === null ? { services: [], bindings: [], fields: [] } : storageOf(folder);
  const services = [
    '(name = "worker", worker = .worker)',
    ...storage.services,
    // The default service needs the system's CA certificates, without which workerd does not start.
    '(name = "internet", network = (allow = []))',
    ...parts.services,
  ];
  const allBindings = [
    ...storage.bindings,
    '(name = "LOG_LINES_TOGETHER", text = "true")',
    ...[...Object.keys(secrets), LOST_STORAGE].map(
      (name) => `(name = "${name}", fromEnvironment = "${name}")`,
    ),
    ...parts.bindings,
  ];
  return `using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  v8Flags = ${JSON.stringify(V8_FLAGS)},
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
  ${storage.fields.map((field) => `${field},\n  `).join("")}bindings = [
    ${allBindings.join(",\n    ")}
  ]
);
`;
}

function storageOf(folder: string): Record<"services" | "bindings" | "fields", string[]> {
  const path = quoted(resolve(folder, STORAGE_FOLDER));
  return {
    services: [`(name = "storage", disk = (path = ${path}, writable = true))`],
    bindings: ['(name = "CONTROLLER", durableObjectNamespace = "ControllerObject")'],
    fields: [
      `durableObjectNamespaces = [(className = "ControllerObject", uniqueKey = "${UNIQUE_KEY}", enableSql = true)]`,
      'durableObjectStorage = (localDisk = "storage")',
    ],
  };
}

function jsonBinding(name: string, entries: Iterable<readonly [PropertyKey, unknown]>): string {
  return `(name = "${name}", json = ${quoted(JSON.stringify(Object.fromEntries(entries)))})`;
}

/** A string literal of Cap'n Proto. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}
