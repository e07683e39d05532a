/**
 * Clients that work throughout a replacement: a producer with acks=all, a consumer group, and the
 * creation of topics.
 */

import { expect } from "vitest";
import type { ClientSession } from "../../harness/kafka/client-session.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { countOf, missingFrom } from "../../harness/kafka/ranges.ts";

export const TOPIC = "orders";
const PREFIX = "load";
const TIMEOUT_MS = 180_000;
/** Between a response and the next change. It is not part of a pause. */
const CHANGE_INTERVAL_MS = 200;

export class Load {
  readonly #session: ClientSession;
  readonly #producing: ReturnType<ClientSession["produceLoad"]>;
  readonly #creating: ReturnType<ClientSession["createLoad"]>;
  readonly #polls: Awaited<ReturnType<ClientSession["consume"]>>[] = [];
  readonly #consuming: Promise<unknown>;
  #isRunning = true;
  /** The number of changes that `takeLongestPauseMs` has seen. */
  #measured = 1;

  constructor(session: ClientSession) {
    this.#session = session;
    this.#producing = session.produceLoad(TOPIC, { prefix: PREFIX, intervalMs: 50 });
    const size = { partitions: 1, replicationFactor: 1 };
    this.#creating = session.createLoad({ prefix: "new", ...size, intervalMs: CHANGE_INTERVAL_MS });
    this.#consuming = this.#consumeWhileRunning().catch((error: unknown) => error);
  }

  /** Waits for further committed changes. */
  async untilChanges(count: number): Promise<void> {
    const wanted = this.#changes.length + count;
    await waitUntil("topics are created", TIMEOUT_MS, () => this.#changes.length >= wanted);
  }

  /** The longest time without a change since the last call. */
  takeLongestPauseMs(): number {
    const times = this.#changes.slice(this.#measured - 1).map(({ endMs }) => endMs);
    this.#measured = this.#changes.length;
    return Math.max(...times.slice(1).map((ms, i) => ms - times[i]!)) - CHANGE_INTERVAL_MS;
  }

  /**
   * Expects that each message has arrived once, and that each topic exists. Returns their numbers.
   */
  async finish(): Promise<{ messages: number; topics: number }> {
    this.#isRunning = false;
    expect(await this.#consuming).toBeUndefined();
    await this.#creating.stop();
    const { acknowledged, failures } = await this.#producing.stop();
    const messages = countOf(acknowledged);
    await this.#consume(messages - this.#polls.reduce((sum, { consumed }) => sum + consumed, 0));
    const received = this.#polls.flatMap((poll) => poll.received[PREFIX] ?? []);
    const lost = missingFrom(received, acknowledged);
    expect({ failures, lost, count: countOf(received) }).toEqual({
      failures: 0,
      lost: [],
      count: messages,
    });
    const topics = this.#changes.map(({ topic }) => topic);
    await expect.poll(() => this.#session.listTopics()).toEqual(expect.arrayContaining(topics));
    return { messages, topics: topics.length };
  }

  get failedChanges() {
    const changes = new Set(this.#changes);
    return this.#creating.events.filter((event) => !changes.has(event));
  }

  /** A client repeats a request whose response a failover has lost, and then finds its topic. */
  get #changes() {
    return this.#creating.events.filter(
      ({ acknowledged, error }) => acknowledged || error?.includes("TopicExistsException"),
    );
  }

  async #consumeWhileRunning(): Promise<void> {
    while (this.#isRunning) await this.#consume(200);
  }

  async #consume(count: number): Promise<void> {
    const options = { group: "readers", count, timeoutMs: TIMEOUT_MS };
    this.#polls.push(await this.#session.consume(TOPIC, options));
  }
}
