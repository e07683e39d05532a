// The temporary cluster of `quorate smoke-test` and its two simulated brokers. Each public method
// is one step, and throws if the deployment does not do what it expects.

import { randomBytes } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { verdictOf } from "../../client/http/verdict.ts";
import {
  BrokerSession,
  type CreateClusterRequest,
  type QuorateClient,
} from "../../client/quorate-client.ts";
import { type Bridge, startBridge } from "../../host/bridge/bridge.ts";
import { DemoBroker } from "../../host/local/demo/demo-broker.ts";
import { gatewayClient } from "../../host/network/outbound/gateway-client.ts";
import { nodeFetch } from "../../host/network/outbound/node-fetch.ts";
import { explain } from "../../host/output/explain.ts";
import { freePorts } from "../../host/ports.ts";

export interface TrialOptions {
  readonly url: string;
  /** The bootstrap token. */
  readonly token: string;
  readonly size: CreateClusterRequest["size"];
}

/** The cluster expires after this time, in case the command is killed before it can clean up. */
const LIFETIME_SECONDS = 900;
const PROPERTIES = {
  // Kafka's default, in place of the deployment's own value, so that the test takes the same time
  // everywhere.
  "broker.session.timeout.ms": "9000",
  // The simulated broker reconnects more slowly than a real one, and must not be mistaken for
  // crashed.
  "quorate.broker.disconnect.grace.ms": "0",
  // The deployment may have an authorizer, and other administrators.
  "super.users": "User:admin",
};
/** Longer than a session, and than the check of the stored data that follows each start. */
const KEEP_MS = 15_000;
/** Longer than the time between two alarms of a sleeping controller. */
const IDLE_MS = 12_000;
/**
 * Long enough for a few round trips on a slow link. Short enough to notice that the bridge failed
 * to wake a sleeping controller before its alarm does.
 */
const BROKER_TIMEOUT_MS = 5000;
const TIMEOUT_MS = 30_000;
const POLL_MS = 250;
const HTTP_BROKER_ID = 1_000_001;
const BRIDGED_BROKER_ID = 1_000_002;
/** Enough metadata that the controllers need several events to check it after their restart. */
const TOPICS = { count: 10, partitions: 100 };
const TIMER_DELAYS = /^quorate_controller_timer_delay_seconds_total\S* (\S+)$/gm;

export class Trial {
  readonly name = `smoke-test-${randomBytes(6).toString("hex")}`;
  /** False while it is certain that the cluster does not exist. */
  mayExist = false;
  readonly #options: TrialOptions;
  readonly #owner: QuorateClient;
  readonly #httpBroker = new AbortController();
  readonly #bridgedBroker = new AbortController();
  #client: QuorateClient;
  #session: BrokerSession | undefined;
  #bridge: Bridge | undefined;
  #broker: DemoBroker | undefined;
  /** The last problem of the bridge or of a heartbeat. It explains a step that times out. */
  #brokerProblem = "";

  constructor(options: TrialOptions) {
    this.#options = options;
    this.#owner = gatewayClient({ url: options.url, token: options.token });
    this.#client = this.#clientOf(undefined);
  }

  async createCluster(): Promise<void> {
    // Fail if there is no registry, as under `quorate start`. We would address its real cluster.
    await this.#owner.registry.list({ pageSize: 1 }).first();
    const { name } = this;
    this.mayExist = true;
    const { value } = await this.#owner.cluster.create({
      name,
      expires_in_seconds: LIFETIME_SECONDS,
      size: this.#options.size,
      properties: PROPERTIES,
    });
    this.#client = this.#clientOf(value.access_token);
  }

  async findCluster(): Promise<void> {
    for (let count = 0; count < 3; count++) await this.#client.quorum.get();
  }

  async startHttpBroker(): Promise<void> {
    const { value } = await this.#client.accessTokens.create({ principal: "Broker:http" });
    const access = { url: this.#options.url, cluster: this.name, token: value.access_token };
    this.#session = new BrokerSession(gatewayClient(access), {
      brokerId: HTTP_BROKER_ID,
      listeners: [{ name: "PLAINTEXT", host: "localhost", port: 9092 }],
      store: { read: () => null, write: () => undefined },
      timeoutMs: TIMEOUT_MS,
      signal: this.#httpBroker.signal,
      onReplica: () => undefined,
      onRemoved: () => undefined,
      onError: (error) => {
        this.#brokerProblem = explain(error);
      },
    });
    await this.#session.start();
  }

  async startBridgedBroker(): Promise<void> {
    const { value: quorum } = await this.#client.quorum.get();
    const { value } = await this.#client.accessTokens.create({ principal: "Broker:bridge" });
    // Use free ports instead of the cluster's own, which a real cluster's bridge may be using.
    const controllerPorts = await freePorts(quorum.voters.length);
    this.#bridge = await startBridge({
      url: `${this.#options.url.replace(/\/+$/, "")}/clusters/${this.name}`,
      token: value.access_token,
      ports: new Map(quorum.voters.map((one, at) => [one.replica_id, controllerPorts[at] ?? 0])),
      print: (line) => {
        this.#brokerProblem = `The bridge reports: ${line}`;
      },
    });
    const broker = new DemoBroker({
      brokerId: BRIDGED_BROKER_ID,
      rack: "a",
      clusterId: quorum.cluster_id,
      controllerPorts,
      isSilent: () => false,
      timeoutMs: BROKER_TIMEOUT_MS,
    });
    this.#broker = broker;
    void broker.run(this.#bridgedBroker.signal);
    await this.#until("The broker has not joined", async () => broker.isActive);
  }

  /**
   * Checks that heartbeats use a WebSocket. They also work without it, so only the bill would tell.
   */
  async requireSocket(): Promise<void> {
    const usesSocket = async () => this.#session?.usesSocket === true;
    await this.#until("The HTTP broker has no WebSocket", usesSocket);
  }

  async createTopics(): Promise<void> {
    for (let index = 0; index < TOPICS.count; index++)
      await this.#createTopic(`topic-${index}`, TOPICS.partitions);
    await this.#untilKnown(`topic-${TOPICS.count - 1}`);
  }

  async changeConditionally(): Promise<void> {
    const { topics } = this.#client;
    const { etag } = await topics.get("topic-0");
    if (etag === null) throw new Error("The response has no ETag.");
    const grow = (added: number) =>
      topics.addPartitions(
        "topic-0",
        { partitions_count: TOPICS.partitions + added },
        { ifMatch: etag },
      );
    await grow(1);
    if (await succeedsUnless(412, grow(2))) throw new Error("An outdated ETag was accepted.");
  }

  async followFeed(): Promise<void> {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const from = await this.#createTopic("before", 1);
    // The second topic is created while the feed is open, so its record shows that the response is
    // not buffered.
    for await (const record of this.#client.log.feed({ from: Math.max(from - 10, 0), signal })) {
      if (record.type !== "TOPIC_RECORD") continue;
      if (record.data.name === "before") await this.#createTopic("live", 1);
      if (record.data.name === "live") return;
    }
    throw new Error(`The feed has not delivered a new topic within ${TIMEOUT_MS / 1000} s.`);
  }

  async restartControllers(): Promise<void> {
    const readEpoch = async () => (await this.#client.quorum.get()).value.leader_epoch;
    const before = await readEpoch();
    // Any change of the properties restarts the controllers of this cluster, and no others.
    const properties = { "num.partitions": "2" };
    await this.#owner.registry.update(this.name, { properties });
    await this.#until("No new leader is elected", async () => (await readEpoch()) > before);
    await this.#createTopic("restarted", 1);
    await this.#untilKnown("restarted");
  }

  /**
   * Checks that the controllers see the time that their work takes. Cloudflare can hold a clock at
   * the timer that is firing, and to such a controller no timer ever seems late. A verification is
   * long work that writes nothing, so we can repeat it until each controller has seen a delay.
   */
  async requireRunningClocks(): Promise<void> {
    this.#brokerProblem = "";
    await this.#until("The clock of a controller still hides the time of its work", async () => {
      await this.#client.quorum.verify();
      const { value: metrics } = await this.#client.gateway.metrics();
      const delays = Array.from(metrics.matchAll(TIMER_DELAYS), ([, seconds]) => Number(seconds));
      return delays.length > 0 && delays.every((seconds) => seconds > 0);
    });
  }

  async keepBrokers(): Promise<void> {
    for (const endMs = performance.now() + KEEP_MS; performance.now() < endMs;) {
      await wait(4 * POLL_MS);
      for (const id of [HTTP_BROKER_ID, BRIDGED_BROKER_ID]) await this.#requireUnfenced(id);
    }
  }

  async fenceSilentBroker(): Promise<void> {
    this.#httpBroker.abort();
    this.#brokerProblem = "";
    const isFenced = async () => !(await this.#isUnfenced(HTTP_BROKER_ID));
    await this.#until("A broker without heartbeats is still unfenced", isFenced);
    await this.#requireUnfenced(BRIDGED_BROKER_ID);
    await this.#client.gateway.isReady();
  }

  /**
   * Checks that an idle broker stays active. A single voter sleeps now, and answers fetches only if
   * the bridge wakes it. With several voters we tolerate a reconnect, which an election may cause.
   */
  async idle(): Promise<void> {
    const connectionCount = this.#broker?.connectionCount;
    await wait(IDLE_MS);
    const { voters } = (await this.#client.quorum.get()).value;
    if (voters.length === 1 && this.#broker?.connectionCount !== connectionCount)
      throw new Error(`The broker has lost its connection. ${this.#brokerProblem}`);
    await this.#requireUnfenced(BRIDGED_BROKER_ID);
  }

  async stopBrokers(): Promise<void> {
    this.#httpBroker.abort();
    this.#bridgedBroker.abort();
    await this.#bridge?.close();
  }

  async removeCluster(): Promise<void> {
    await succeedsUnless(404, this.#owner.registry.delete(this.name, { purge: true }));
  }

  /**
   * A client that connects anew for each request, so that it can reach different Cloudflare
   * machines.
   */
  #clientOf(token: string | undefined): QuorateClient {
    const { url } = this.#options;
    const fetchAnew = (target: string, init: RequestInit): Promise<Response> => {
      const headers = new Headers(init.headers);
      headers.set("Connection", "close");
      return nodeFetch(target, { ...init, headers });
    };
    return gatewayClient({ url, cluster: this.name, token, fetch: fetchAnew });
  }

  /** Returns the offset of the change. */
  async #createTopic(name: string, partitions: number): Promise<number> {
    const topic = { topic_name: name, partitions_count: partitions, replication_factor: 2 };
    return (await this.#client.topics.create(topic)).offset ?? 0;
  }

  #untilKnown(topicName: string): Promise<void> {
    const isKnown = async () => this.#session?.cache.topic(topicName) != null;
    return this.#until(`The HTTP broker does not know the topic ${topicName}`, isKnown);
  }

  async #isUnfenced(brokerId: number): Promise<boolean> {
    return !(await this.#client.brokers.get(brokerId)).value.is_fenced;
  }

  async #requireUnfenced(brokerId: number): Promise<void> {
    if (await this.#isUnfenced(brokerId)) return;
    const path = brokerId === HTTP_BROKER_ID ? "over HTTP" : "through the bridge";
    throw new Error(`The broker that sends heartbeats ${path} was fenced. ${this.#brokerProblem}`);
  }

  async #until(problem: string, isReached: () => Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + TIMEOUT_MS; !(await isReached());) {
      if (performance.now() > endMs)
        throw new Error(`${problem} after ${TIMEOUT_MS / 1000} s. ${this.#brokerProblem}`);
      await wait(POLL_MS);
    }
  }
}

/** False if the call fails with `status`. Throws any other error. */
async function succeedsUnless(status: number, call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (verdictOf(error) === status) return false;
    throw error;
  }
}
