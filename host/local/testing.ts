// `quorate/testing`: a temporary quorum for the tests of other projects
// (docs/getting-started/embedding.md).

import { QuorateClient } from "../../client/quorate-client.ts";
import { defaultControllerIds, MAX_CONTROLLERS } from "../../workers/bindings/placement.ts";
import { requireSupportedPlatform } from "../workerd/platform.ts";
import { DemoCluster } from "./demo/demo-cluster.ts";
import { start } from "./start.ts";
import { temporaryFolder } from "./temporary-folder.ts";

export interface TestQuorumOptions {
  /** The number of controllers, from 1 to 9. Their IDs begin at 3000. Default: 1. */
  readonly controllers?: number | undefined;
  /**
   * The number of simulated brokers, from 0 to 100. Their ids begin at 11. They store no messages.
   * Default: 0.
   */
  readonly brokers?: number | undefined;
  /** Properties of the controllers, as in server.properties. */
  readonly properties?: Readonly<Record<string, string>> | undefined;
  /** The Kafka release of the cluster, such as "3.9". Default: "4.0". */
  readonly release?: string | undefined;
  /** Receives each line of the controllers' log. By default the log is discarded. */
  readonly onLog?: ((line: string) => void) | undefined;
}

export interface TestQuorum {
  /** The base URL of the HTTP API and the console, on loopback. */
  readonly url: string;
  readonly clusterId: string;
  readonly client: QuorateClient;
  /** A token with all permissions; undefined unless properties turn on tokens or an authorizer. */
  readonly token: string | undefined;
  /** For `controller.quorum.bootstrap.servers` of a Kafka broker. */
  readonly bootstrapServers: string;
  /** The ids of the simulated brokers. */
  readonly brokerIds: readonly number[];
  /**
   * Stops the heartbeats of a simulated broker, so that it is fenced after
   * `broker.session.timeout.ms`. Throws for another id.
   */
  silence(brokerId: number): void;
  /**
   * Resumes the heartbeats of a simulated broker, which then rejoins its ISRs. Throws for another
   * id.
   */
  revive(brokerId: number): void;
  /** Ends the controllers and deletes their data. It may be called again. */
  stop(): Promise<void>;
}

const FIRST_BROKER_ID = 11;
const MAX_BROKERS = 100;

/**
 * Starts a new cluster on free ports. Resolves when it has an active controller and all simulated
 * brokers are unfenced, and rejects for invalid options. Its process and its data do not outlast
 * this process, even if that is killed.
 */
export async function startQuorum(options: TestQuorumOptions = {}): Promise<TestQuorum> {
  const { controllers = 1, brokers = 0, properties = {}, release, onLog = ignore } = options;
  requireCount("controllers", controllers, 1, MAX_CONTROLLERS);
  requireCount("brokers", brokers, 0, MAX_BROKERS);
  requireSupportedPlatform();
  const folder = temporaryFolder();
  const startOptions = {
    data: folder.path,
    httpPort: 0,
    kafkaPort: 0,
    processes: false,
    controllerIds: defaultControllerIds(controllers),
    properties,
    release,
  };
  const quorum = await start(startOptions, ignore, (line) => onLog(line)).catch(
    (error: unknown) => {
      folder.remove();
      throw error;
    },
  );
  const { baseUrl: url, clusterId, endpoints } = quorum;
  const token = quorum.accessToken ?? undefined;
  const client = new QuorateClient({ url, clusterId, token });
  const simulated = new DemoCluster(client);
  const brokerIds = Array.from({ length: brokers }, (_, index) => FIRST_BROKER_ID + index);
  const silentIds = new Set<number>();
  const checked = (id: number): number => {
    if (brokerIds.includes(id)) return id;
    throw new RangeError(
      `Broker ${id} is not simulated. Allowed: ${brokerIds.join(", ") || "none"}.`,
    );
  };
  let stopped: Promise<void> | undefined;
  const stop = () => {
    stopped ??= simulated.close().then(quorum.close).then(folder.remove);
    return stopped;
  };
  try {
    const racks = new Map(brokerIds.map((id) => [id, null]));
    await simulated.start(racks, (id) => silentIds.has(id), false);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    url,
    clusterId,
    client,
    token,
    bootstrapServers: endpoints.map(({ host, port }) => `${host}:${port}`).join(),
    brokerIds,
    silence: (id) => {
      silentIds.add(checked(id));
    },
    revive: (id) => {
      silentIds.delete(checked(id));
    },
    stop,
  };
}

function ignore(): void {}

function requireCount(name: string, count: number, min: number, max: number): void {
  if (!Number.isInteger(count) || count < min || count > max)
    throw new RangeError(`Invalid ${name}: ${count}. Expected: an integer from ${min} to ${max}.`);
}
