// `quorate start --processes`: formats a quorum with PLAINTEXT listeners on loopback, and runs
// `quorate controller` for each voter.

import { existsSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { tokenText } from "../../src/controller/call-data/access-token-text.ts";
import { LISTENER_NAME } from "../../src/controller/config/membership.ts";
import {
  HTTP_LISTENER_PROPERTY,
  nodeConfig,
} from "../../src/controller/config/properties/node-config.ts";
import { newClusterEpoch } from "../../src/controller/migration/restore/takeover.ts";
import { majorityOf } from "../../src/raft/progress/high-watermark.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { firstAccessToken } from "../../workers/gateway/auth/bootstrap.ts";
import { newUuid } from "../../workers/gateway/http/kafka-uuid.ts";
import { addressText } from "../controller/controller-file.ts";
import { newFormatDocument } from "../controller/format/format-document.ts";
import { nodeFetch } from "../network/outbound/node-fetch.ts";
import { writeCreatedPort } from "../storage/data/created-port.ts";
import { killProcesses, workerdProcessesOf } from "../storage/data/data-lock.ts";
import { writeMetadataDirectory } from "../storage/data/metadata-directory.ts";
import { launchedDirectory, processesFolder } from "../storage/databases/controller-databases.ts";
import { LOCAL_TOKEN_FOLDER } from "../storage/secrets/local-access.ts";
import { flush, makePrivate, writePrivateFile } from "../storage/secrets/private-files.ts";
import { DELEGATION_SECRET_PROPERTY, isSecretProperty } from "../storage/secrets/secret-sources.ts";
import { Supervisor } from "../workerd/supervisor.ts";
import type { Host, HostOptions } from "./host.ts";
import { LaunchedController } from "./launched-controller.ts";
import {
  type ControllerEndpoint,
  lostClusterMessage,
  type OpenedCluster,
  openCluster,
} from "./open-cluster.ts";

const ELECTION_TIMEOUT_MS = 60_000;
const POLL_MS = 50;

/**
 * Resolves when a majority of the controllers accepts connections. `program` is the script of the
 * `quorate` command.
 */
export async function launchControllers(options: HostOptions, program: string): Promise<Host> {
  const { data, print } = options;
  const created = existsSync(processesFolder(data)) ? null : await formatControllers(options);
  const supervisor = new Supervisor(options);
  const controllers = options.controllers.map((endpoint) => {
    const name = `controller ${endpoint.id}`;
    const file = `${launchedDirectory(data, endpoint.id)}.properties`;
    writePrivateFile(file, propertiesText(propertiesOf(endpoint, options)));
    const child = new LaunchedController({
      name,
      program,
      file,
      env: environmentOf(options),
      onLine: options.printOutput,
      onExit: (reason) => supervisor.onExit(name, reason),
    });
    return { name, child, url: httpUrlOf(endpoint, options) };
  });
  const close = async (): Promise<void> => {
    supervisor.close();
    // List them first. An exiting process has no command line, but still has its database open.
    const workerd = existsSync(data) ? workerdProcessesOf(data) : [];
    await Promise.all(controllers.map(({ child }) => child.stop()));
    await killProcesses(workerd);
  };
  await Promise.allSettled(controllers.map(({ child }) => child.restart()));
  const running = controllers.filter(({ child }) => child.pid !== null);
  const baseUrl = running[0]?.url;
  if (baseUrl === undefined || running.length < majorityOf(controllers.length)) {
    await close();
    throw new Error("No majority of the controllers can start. See their errors above.");
  }
  for (const { name, child, url } of running) print(`${name}: process ${child.pid}, HTTP ${url}`);
  for (const { name, child } of controllers) supervisor.add(name, child);
  const open = async (): Promise<OpenedCluster> => {
    // Do not wait for a leader in an existing quorum, which may need a controller that cannot
    // start.
    if (created === null)
      return openCluster(baseUrl, { ...options, ifMissing: lostClusterMessage(data) });
    await waitForLeader(baseUrl);
    return created;
  };
  return { baseUrl, failed: supervisor.failed, open, close };
}

/** Formats all controllers or none, so that a missing directory always means a loss. */
async function formatControllers(options: HostOptions): Promise<OpenedCluster> {
  const { data, controllers, bootstrap, release, clusterId = newUuid() } = options;
  const admin = bootstrap && (await firstAccessToken(bootstrap.text, clusterId));
  const voters = controllers.map((voter) => `${voter.id}@${addressText(voter)}:${newUuid()}`);
  const origin = options.clusterId !== undefined && { firstEpoch: newClusterEpoch(Date.now()) };
  const staging = join(data, "formatting");
  rmSync(staging, { recursive: true, force: true });
  for (const endpoint of controllers) {
    const document = newFormatDocument(nodeConfig(propertiesOf(endpoint, options)), {
      clusterId,
      initialControllers: voters.join(),
      ...(release !== undefined && { releaseVersion: release }),
    });
    writeMetadataDirectory(
      launchedDirectory(staging, endpoint.id),
      { ...document, ...origin, accessToken: admin?.first ?? null },
      { mayStartEmpty: true },
    );
  }
  makePrivate(staging);
  flush(processesFolder(staging));
  renameSync(processesFolder(staging), processesFolder(data));
  rmSync(staging, { recursive: true });
  writeCreatedPort(data, Math.min(...controllers.map(({ port }) => port)));
  flush(data);
  return { clusterId, isNew: true, accessToken: admin && tokenText(admin.token) };
}

/** The content of the properties file of one controller. It has no secrets. */
function propertiesOf(endpoint: ControllerEndpoint, options: HostOptions): Map<string, string> {
  const directory = launchedDirectory(options.data, endpoint.id);
  const properties = {
    ...options.properties,
    "process.roles": "controller",
    "node.id": String(endpoint.id),
    "controller.quorum.bootstrap.servers": options.controllers.map(addressText).join(),
    "controller.listener.names": LISTENER_NAME,
    listeners: `${LISTENER_NAME}://${addressText(endpoint)}`,
    "log.dirs": directory,
    "metadata.log.dir": directory,
    [HTTP_LISTENER_PROPERTY]: httpUrlOf(endpoint, options),
  };
  return new Map(Object.entries(properties).filter(([name]) => !isSecretProperty(name)));
}

function environmentOf({ data, properties }: HostOptions): NodeJS.ProcessEnv {
  return {
    ...process.env,
    [LOCAL_TOKEN_FOLDER]: data,
    DELEGATION_TOKEN_SECRET_KEY: properties[DELEGATION_SECRET_PROPERTY],
    DELEGATION_TOKEN_SECRET_KEY_FILE: undefined,
  };
}

function httpUrlOf(endpoint: ControllerEndpoint, { httpPort, controllers }: HostOptions): string {
  return `http://${endpoint.host}:${httpPort + controllers.indexOf(endpoint)}`;
}

async function waitForLeader(baseUrl: string): Promise<void> {
  const signal = AbortSignal.timeout(ELECTION_TIMEOUT_MS);
  while (!signal.aborted) {
    const response = await nodeFetch(`${baseUrl}/readyz`, { signal }).catch(() => null);
    await response?.arrayBuffer().catch(() => null);
    if (response?.ok) return;
    await wait(POLL_MS);
  }
  throw new Error(`The controllers have not elected a leader in ${ELECTION_TIMEOUT_MS / 1000} s.`);
}
