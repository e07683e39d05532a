/**
 * One cluster of a deployment with the topic clients of the fault tests, their history and its
 * checks.
 */

import { QuorateClient } from "../../../client/quorate-client.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Deployment } from "../../harness/deployment/deployment.ts";
import type { TopicInput } from "../../sim/linear/topic-model.ts";
import type { Exchange } from "../faults/checks/exchanges.ts";
import { History, isAcknowledgedWrite } from "../faults/checks/history.ts";
import { type Change, logViolations } from "../faults/checks/log-effects.ts";
import { type LogRecord, readLog } from "../faults/checks/log-record.ts";
import { offsetViolations } from "../faults/checks/offset-violations.ts";
import {
  historyViolations,
  KEPT_PREFIX,
  type ListedTopic,
} from "../faults/checks/topic-violations.ts";
import { sendOnce } from "../faults/clients/http-client.ts";
import { NO_ID, recordListing } from "../faults/clients/records.ts";
import { changeOf, drawTopicInput } from "../faults/clients/topic-client.ts";
import { TopicNames } from "../faults/clients/topic-names.ts";
import { topicOutcome, topicRequest } from "../faults/clients/topic-requests.ts";
import { Acknowledgements } from "../faults/driver/acknowledgements.ts";
import { retry } from "../faults/driver/run.ts";

/**
 * All clusters have this id, and the same contended names and idempotency keys, so that shared
 * state would mix them up.
 */
const CLUSTER_ID = "same";
const BROKER_ID = 100;
const INCARNATION_ID = "AAAAAAAAAAAAAAAAAAAAZA";
const PATIENCE_MS = 30_000;

export class LoadedCluster {
  readonly name: string;
  readonly client: QuorateClient;
  readonly writes = new Acknowledgements();
  readonly history = new History();
  readonly #url: string;
  readonly #token: string;
  readonly #contended = new TopicNames(() => {});
  readonly #exchanges: Exchange[] = [];
  readonly #changes: Change[] = [];
  readonly #unexpected: string[] = [];
  #requests = 0;

  private constructor(url: string, name: string, token: string) {
    this.name = name;
    this.client = new QuorateClient({ url, cluster: name, token });
    this.#url = `${url}/clusters/${name}/kafka/v3/clusters/${CLUSTER_ID}`;
    this.#token = token;
  }

  /** Creates the cluster with one unfenced broker, whose rack is the name of the cluster. */
  static async create({ url, owner }: Deployment, name: string): Promise<LoadedCluster> {
    const { value } = await retry(() => owner.cluster.create({ name, cluster_id: CLUSTER_ID }));
    const cluster = new LoadedCluster(url, name, value.access_token ?? "");
    const listeners = [{ name: "PLAINTEXT", host: "localhost", port: 9092 }];
    const broker = { broker_id: BROKER_ID, incarnation_id: INCARNATION_ID, listeners, rack: name };
    // The client would add idempotency keys, which the check of the log does not know.
    const { broker_epoch } = await retry(() =>
      cluster.#call<{ broker_epoch: number }>("/brokers", broker),
    );
    const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
    await retry(() => cluster.#call(`/brokers/${BROKER_ID}/heartbeats`, heartbeat));
    return cluster;
  }

  /**
   * Performs one operation, without a retry: mostly on a contended topic, else the creation of one
   * that is named after the cluster.
   */
  async step(client: number, prng: Prng): Promise<void> {
    if (prng.below(5) > 0)
      return this.#contended.use(prng, (name) => this.#perform(client, drawTopicInput(name, prng)));
    const name = `${KEPT_PREFIX}${this.name}-${this.#requests}`;
    await this.#perform(client, { kind: "create", name, partitions: 1 });
  }

  /** To be called after the last step. */
  async check(): Promise<{ violations: string[]; log: LogRecord[] }> {
    const invokedAt = performance.now();
    const listed = (await this.client.topics.list().all()) as ListedTopic[];
    const ofListing = recordListing(this.history, listed, invokedAt);
    const { high_watermark: endOffset } = (await this.client.quorum.get()).value;
    const log = await readLog({ get: (path) => this.#call(path) }, endOffset - 1);
    const violations = [
      ...this.#unexpected,
      ...ofListing,
      ...historyViolations(this.history),
      ...offsetViolations(this.#exchanges),
      ...logViolations(log, this.#changes),
    ];
    return { violations, log };
  }

  /** Returns whether the outcome of a change is unknown. */
  async #perform(client: number, input: TopicInput): Promise<boolean> {
    this.#requests += 1;
    const key = input.kind === "describe" ? null : `key-${this.#requests}`;
    const request = { ...topicRequest(input, 1), key };
    const invokedAt = performance.now();
    const options = { timeoutMs: PATIENCE_MS, token: this.#token };
    const { end, answer, body } = await sendOnce(this.#url + request.path, request, options);
    const times = { invokedAt, endedAt: performance.now() };
    const attempts = [{ controllerId: NO_ID, end, ...times }];
    const exchange = { client, patienceMs: PATIENCE_MS, request, attempts, answer, ...times };
    const outcome = topicOutcome(input, exchange, body);
    const call = { client, transport: "http", controllerId: NO_ID, input, invokedAt } as const;
    this.history.record({ ...call, returnedAt: times.endedAt }, outcome);
    this.#exchanges.push(exchange);
    this.#changes.push(...changeOf(input, outcome, key));
    if (outcome.kind === "unexpected") this.#unexpected.push(`${input.kind}: ${outcome.reason}`);
    if (isAcknowledgedWrite(outcome)) this.writes.add(invokedAt, times.endedAt);
    return outcome.kind === "unknown" && key !== null;
  }

  /** A GET, or a POST with a body. Throws unless it succeeds. */
  async #call<T>(path: string, body?: object): Promise<T> {
    const request = {
      method: body ? "POST" : "GET",
      path,
      key: null,
      ...(body && { body }),
    } as const;
    const options = { timeoutMs: PATIENCE_MS, token: this.#token };
    const sent = await sendOnce(this.#url + path, request, options);
    if ((sent.answer?.status ?? 500) >= 300)
      throw new Error(`${path}: ${JSON.stringify(sent.end)}`);
    return sent.body as T;
  }
}
