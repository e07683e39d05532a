// The parts of the workerd configuration that all local hosts share: the Worker, with its Durable
// Objects on local disk.

import { resolve } from "node:path";
import type { KafkaSocketProps } from "../../workers/bindings/env.ts";
import { STORAGE_FOLDER, UNIQUE_KEY } from "../storage/databases/controller-databases.ts";

/**
 * The behaviour of the runtime, as in wrangler.toml, with the field names of workerd and Miniflare.
 */
export const COMPATIBILITY = {
  compatibilityDate: "2026-10-01",
  compatibilityFlags: ["no_nodejs_compat", "no_nodejs_compat_v2", "no_web_socket_compression"],
};

/** The file with the Worker's source, in the folder of the configuration. */
export const WORKER_FILE = "worker.js";

/**
 * The variable that says, by controller id, why a database was replaced with an empty one. It can
 * change at each start.
 */
export const LOST_STORAGE = "LOST_STORAGE";
/** The variable with the votes rescued from just-quarantined databases, by controller ID. */
export const SALVAGED = "SALVAGED";

/** The variable for `NodeOptions.isStorageComplete`. */
export const IS_STORAGE_COMPLETE = "IS_STORAGE_COMPLETE";

/**
 * The variable that says, by controller id, why a database was copied into quarantine before this
 * start.
 */
export const QUARANTINED_LOGS = "QUARANTINED_LOGS";

/** What differs between the hosts, as Cap'n Proto text. */
interface HostParts {
  /**
   * Bindings that reach workerd as environment variables. The configuration contains only their
   * names.
   */
  readonly secrets: Readonly<Record<string, string>>;
  readonly folder: string;
  /** The Unix socket of `serveListenerChecks`, if the host has one. */
  readonly checksPath?: string | undefined;
  readonly services: readonly string[];
  readonly sockets: readonly string[];
  readonly bindings: readonly string[];
}

/**
 * Avoids a memory leak. A failed stream keeps its error as a garbage collection root. The error's
 * async stack trace refers back to the stream, so an aborted connection would never be freed.
 */
const V8_FLAGS = ["--no-async-stack-traces"];

/**
 * Returns the configuration of any local host as Cap'n Proto text. The Worker can reach only the
 * services in `parts`.
 */
export function workerdConfig(parts: HostParts): string {
  const { folder, secrets, sockets } = parts;
  const storage = storageOf(folder);
  const services = [
    '(name = "worker", worker = .worker)',
    ...storage.services,
    // Replace workerd's default service, which fails to start if the system has no CA certificates.
    '(name = "internet", network = (allow = []))',
    ...parts.services,
  ];
  const allBindings = [
    ...storage.bindings,
    ...[...Object.keys(secrets), LOST_STORAGE, SALVAGED, QUARANTINED_LOGS, IS_STORAGE_COMPLETE].map(
      (name) => `(name = "${name}", fromEnvironment = "${name}")`,
    ),
    ...parts.bindings,
  ];
  if (parts.checksPath !== undefined) {
    const address = quoted(`unix:${parts.checksPath}`);
    services.push(`(name = "checks", external = (address = ${address}, http = ()))`);
    allBindings.push('(name = "LISTENER_CHECKER", service = "checks")');
  }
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

/** The service of a socket that accepts Kafka connections. */
export function kafkaService(props: KafkaSocketProps): string {
  return `(name = "worker", entrypoint = "KafkaEntrypoint", props = (json = ${quoted(JSON.stringify(props))}))`;
}

/** A string literal of Cap'n Proto. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}
