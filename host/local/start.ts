// `quorate start`: a quorum on this machine, in one process or in one for each controller.

import { existsSync, readdirSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { QuorateClient } from "../../src/client/quorate-client.ts";
import { isAuthenticationRequired } from "../../workers/gateway/auth/access.ts";
import { checkPortsFree, LOOPBACK } from "../network/ports.ts";
import {
  controllerIdsOf,
  firstIdsOf,
  slotsOf,
  writeControllerIds,
} from "../storage/data/controller-ids.ts";
import {
  checkUnknownPort,
  choosePort,
  readCreatedPort,
  writeCreatedPort,
} from "../storage/data/created-port.ts";
import { killLeftProcesses, lockDataFolder } from "../storage/data/data-lock.ts";
import { completeReplacement, formerVoterProblem } from "../storage/data/replacement.ts";
import {
  checkProperties,
  checkProtection,
  recordProtection,
} from "../storage/data/start-properties.ts";
import { lossOf } from "../storage/databases/quarantine.ts";
import { localProperties, openBootstrapToken } from "../storage/secrets/local-access.ts";
import {
  databasePaths,
  moveDatabases,
  processesFolder,
  singleFolder,
} from "../workerd/controller-databases.ts";
import { lostMajorityMessage } from "../workerd/recoveries.ts";
import { checkLevel, levelOfRelease } from "./cluster-release.ts";
import { ControllerOutput, type PrintEvent } from "./controller-output.ts";
import { startDemo } from "./demo/demo.ts";
import { DEMO_PROPERTIES } from "./demo/demo-cluster.ts";
import { DEMO_RACKS } from "./demo/demo-metadata.ts";
import { type Host, startHost } from "./host.ts";
import { openCluster } from "./open-cluster.ts";
import { describeQuorum, describeToken } from "./start-output.ts";

/** The options of `quorate start`. */
export interface StartOptions {
  data: string;
  httpPort: number;
  /** The Kafka port of the first controller. Default: that of the existing cluster, or 9093. */
  kafkaPort?: number | undefined;
  /** The id of a new cluster. Default: a random UUID. */
  clusterId?: string | undefined;
  /** The node ids, ascending. Default: those of the existing cluster, or 1, 2 and 3. */
  controllerIds?: readonly number[] | undefined;
  processes: boolean;
  /** Adds simulated brokers and topics. */
  demo?: boolean;
  /** The Kafka release for which a new cluster is created: "4.0". Default: the one of the HTTP API. */
  release?: string | undefined;
  /** Properties of every controller, by Kafka's names. */
  properties?: Readonly<Record<string, string>>;
  /** Allows an authorizer although the brokers on this machine are no super users. */
  restrictAnonymous?: boolean;
  /** The source of a Worker to run in place of Quorate's, for tests. */
  workerSource?: string;
  /** The pause before a process is restarted for the second time in a row; it doubles from there. */
  firstPauseMs?: number;
}

/** A running quorum. */
export interface RunningQuorum {
  readonly baseUrl: string;
  readonly clusterId: string;
  /** Resolves with the reason when no majority of the controllers can run, or when they reject the properties. */
  readonly failed: Promise<string>;
  close(): Promise<void>;
}

const FIRST_PAUSE_MS = 1000;
const LEFT_PROCESSES_ENDED = "Ended the controllers of an earlier start that was killed.";

/** Starts the quorum, creates the cluster on the first run, and prints how to use it. `printEvent` receives its log. */
export async function start(
  options: StartOptions,
  print: (line: string) => void,
  printEvent: PrintEvent = (line) => print(line),
): Promise<RunningQuorum> {
  const startedMs = performance.now();
  checkProperties(options, print);
  const level = options.release === undefined ? null : levelOfRelease(options.release);
  const unlock = lockDataFolder(options.data);
  const output = new ControllerOutput(printEvent);
  let host: Host | null = null;
  let closeDemo = async (): Promise<void> => {};
  const close = async (): Promise<void> => {
    await closeDemo();
    await host?.close();
    unlock();
  };
  try {
    const data = realpathSync(options.data);
    const { kafkaPort, endpoints, bootstrapServers } = await prepare(data, options, print);
    const isRequired = isAuthenticationRequired(localProperties(options.properties));
    if (options.demo && isRequired) throw new Error("--demo needs authentication to be off.");
    const bootstrap = isRequired ? openBootstrapToken(data) : null;
    const lost = Promise.withResolvers<string>();
    host = await startHost({
      data,
      kafkaPort,
      processes: options.processes,
      httpPort: options.httpPort,
      properties: { ...(options.demo && DEMO_PROPERTIES), ...options.properties },
      bootstrapToken: bootstrap?.text,
      workerSource: options.workerSource,
      firstPauseMs: options.firstPauseMs ?? FIRST_PAUSE_MS,
      onMajorityLost: (ids) => lost.resolve(lostMajorityMessage(data, ids)),
      print: printEvent,
      printOutput: (line) => output.add(line),
    });
    const { baseUrl, failed } = host;
    const opening = openCluster(baseUrl, {
      controllers: endpoints,
      clusterId: options.clusterId,
      release: options.release,
      bootstrap,
      ifMissing: lostClusterMessage(data),
    });
    const cluster = await Promise.race([opening, lost.promise]);
    if (typeof cluster === "string") throw new Error(cluster);
    // The quorum keeps running: an operator may still read from the intact controller.
    void lost.promise.then(printEvent);
    const { clusterId, isNew } = cluster;
    const client = new QuorateClient({ url: baseUrl, clusterId });
    if (isNew) writeCreatedPort(data, kafkaPort);
    else {
      await checkUnknownPort(data, kafkaPort, client);
      if (level !== null) await checkLevel(level, { kafkaPort, baseUrl });
    }
    if (output.rejection !== null) throw new Error(output.rejection);
    recordProtection(data, options.properties);
    if (options.demo) closeDemo = await startDemo(client, data);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    const summary = {
      data,
      baseUrl,
      clusterId,
      isNew,
      endpoints,
      bootstrapServers,
      seconds,
      isRequired,
    };
    for (const line of describeQuorum(summary, options.demo)) print(line);
    for (const line of describeToken(cluster.accessToken, summary)) print(line);
    bootstrap?.remove();
    output.release();
    return { baseUrl, clusterId, failed: Promise.race([failed, output.rejected]), close };
  } catch (error) {
    output.release();
    await close();
    throw error;
  }
}

/** Prepares a locked data folder, and returns the endpoints of its controllers and of its first voters. */
async function prepare(data: string, options: StartOptions, print: (line: string) => void) {
  completeReplacement(data);
  const problem = formerVoterProblem(data);
  if (problem !== null) throw new Error(problem);
  const nested = readdirSync(data)
    .map((name) => join(data, name))
    .find((folder) => readCreatedPort(folder) !== null);
  if (nested !== undefined && readCreatedPort(data) === null) {
    throw new Error(
      `${data} has no cluster, but ${nested} has one. Move its contents up, or use --data ${nested}.`,
    );
  }
  checkProtection(data, options.properties);
  if (await killLeftProcesses(data)) print(LEFT_PROCESSES_ENDED);
  const kafkaPort = choosePort(data, options.kafkaPort);
  const ids = chooseIds(data, options);
  const isSame = ids.join() === firstIdsOf(data).join();
  const firstSlots = ids.map((id, slot) => [id, slot] as const);
  const slots = isSame ? [...slotsOf(data)] : firstSlots;
  const endpointOf = ([id, slot]: readonly [number, number]) => ({
    id,
    host: LOOPBACK,
    port: kafkaPort + slot,
  });
  const endpoints = slots.map(endpointOf);
  const httpSlots = options.processes ? slots.map(([, slot]) => slot) : [0];
  const httpAdvice = "Use --http-port for another port.";
  const kafkaAdvice =
    readCreatedPort(data) === null
      ? "Use --kafka-port for another port."
      : "Stop the process that uses it: the brokers of this cluster connect to this port.";
  await checkPortsFree([
    ...httpSlots.map((slot) => ({ port: options.httpPort + slot, advice: httpAdvice })),
    ...endpoints.map(({ port }) => ({ port, advice: kafkaAdvice })),
  ]);
  if (!isSame) writeControllerIds(data, ids);
  moveDatabases(data, controllerIdsOf(data), options.processes);
  return { kafkaPort, endpoints, bootstrapServers: firstSlots.map(endpointOf) };
}

/** The ids of the first voters: the given ones, or those of the data folder. Throws when they differ and the folder has controllers. */
function chooseIds(data: string, { controllerIds, demo }: StartOptions): readonly number[] {
  const stored = firstIdsOf(data);
  const isPresent = controllerIds?.join() === controllerIdsOf(data).join();
  const ids = isPresent ? stored : (controllerIds ?? stored);
  if (
    ids.join() !== stored.join() &&
    [singleFolder(data), processesFolder(data)].some(existsSync)
  ) {
    throw new Error(
      `The controllers in ${data} have the ids ${controllerIdsOf(data).join()}. Omit --controller-ids, or use --data for another folder. \`quorate voter\` changes the voters of a running cluster.`,
    );
  }
  const taken = demo ? ids.find((id) => DEMO_RACKS.has(id)) : undefined;
  if (taken !== undefined) throw new Error(`A broker of --demo has the node id ${taken}.`);
  return ids;
}

function lostClusterMessage(data: string): string | undefined {
  const paths = controllerIdsOf(data).flatMap((id) => databasePaths(data, id));
  if (readCreatedPort(data) === null && paths.every((path) => lossOf(path) === null))
    return undefined;
  return `The cluster in ${data} has lost the storage of its controllers. Run quorate recover --data ${data} with the directories of the brokers or a backup, or delete the folder to create a new cluster.`;
}
