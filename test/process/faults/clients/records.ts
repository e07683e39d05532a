/**
 * The requests and outcomes of all clients of a run, and the checks that every workload with topic
 * clients has.
 */

import type { Quorate } from "../../../harness/quorate.ts";
import { REPLICATION_FACTOR } from "../../../harness/side/cluster.ts";
import type { Exchange } from "../checks/exchanges.ts";
import { History } from "../checks/history.ts";
import type { Change } from "../checks/log-effects.ts";
import { offsetViolations } from "../checks/offset-violations.ts";
import {
  historyViolations,
  type ListedTopic,
  listingViolations,
  nameViolations,
} from "../checks/topic-violations.ts";
import { type Run, retry } from "../driver/run.ts";
import { TopicNames } from "./topic-names.ts";

/**
 * The client and the controller of an operation in the history that has none, such as a listing.
 */
export const NO_ID = -1;

interface Page {
  readonly data: readonly ListedTopic[];
  readonly metadata: { readonly next: string | null };
}

export class Records {
  readonly run: Run;
  /** Of the topics that the clients create. */
  readonly replicationFactor: number;
  readonly topics = new History();
  readonly exchanges: Exchange[] = [];
  readonly changes: Change[] = [];
  /** The Apache controllers of a mixed quorum. */
  readonly apacheIds = new Set<number>();
  /** The names for which no client contends any more, oldest first. */
  readonly retiredNames: string[] = [];
  /** The names that clients contend for. Each is checked as soon as it is retired. */
  readonly contended = new TopicNames((name) => {
    this.retiredNames.push(name);
    this.run.findings.addViolations(nameViolations(this.topics, name));
  });

  constructor(run: Run, replicationFactor = REPLICATION_FACTOR) {
    this.run = run;
    this.replicationFactor = replicationFactor;
    run.evidence.add("history.jsonl", () => this.topics.all());
    run.evidence.add("exchanges.jsonl", () => this.exchanges);
  }

  /** Lists all topics before and after another kill of the leader. */
  async readBack(): Promise<void> {
    await this.#checkListing();
    const leader = await this.run.leader();
    await this.run.signals.kill(leader);
    await this.run.signals.restart(leader);
    await this.#checkListing();
  }

  /** Checks the whole history, after all clients have finished. */
  check(): void {
    this.run.findings.addViolations(historyViolations(this.topics));
    this.run.findings.addViolations(offsetViolations(this.exchanges));
  }

  async #checkListing(): Promise<void> {
    const invokedAt = performance.now();
    const listed = await retry(() => listTopics(this.run.quorate));
    this.run.findings.addViolations(recordListing(this.topics, listed, invokedAt));
  }
}

/**
 * Adds a listing that has just returned to the history, as one read of each name. Returns its
 * violations.
 */
export function recordListing(
  topics: History,
  listed: readonly ListedTopic[],
  invokedAt: number,
): string[] {
  const times = { invokedAt, returnedAt: performance.now() };
  const call = { client: NO_ID, controllerId: NO_ID, transport: "listing", ...times } as const;
  const byName = new Map(listed.map((topic) => [topic.topic_name, topic]));
  for (const name of new Set([...topics.names(), ...byName.keys()])) {
    const found = byName.get(name);
    const topic = found ? { topicId: found.topic_id, partitions: found.partitions_count } : null;
    topics.record(
      { ...call, input: { kind: "describe", name } },
      { kind: "answered", output: { kind: "described", topic } },
    );
  }
  return listingViolations(topics, listed);
}

async function listTopics(quorate: Quorate): Promise<ListedTopic[]> {
  const listed: ListedTopic[] = [];
  for (let query = "?page_size=1000"; ;) {
    const page: Page = await quorate.get(`/topics${query}`);
    listed.push(...page.data);
    if (page.metadata.next === null) return listed;
    query = new URL(page.metadata.next).search;
  }
}
