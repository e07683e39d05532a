/**
 * The clients of the HTTP workload: they contend for topics and configs, count by compare-and-set,
 * use topics of their own on which no operation may be refused, or only read.
 */

import type { TopicInput } from "../../../sim/linear/topic-model.ts";
import { KEPT_PREFIX } from "../checks/topic-violations.ts";
import { type Configs, REGISTERS } from "../clients/configs.ts";
import type { HttpClient } from "../clients/http-client.ts";
import { drawTopicInput, type TopicClient } from "../clients/topic-client.ts";
import type { TopicNames } from "../clients/topic-names.ts";

const COUNTERS = 2;
/** Percentage of changes with an idempotency key. The gateway adds its own key to the others. */
const KEYED_PERCENT = 75;
const SUCCESS = { create: "created", delete: "deleted", grow: "grown", describe: "described" };

/** One client, and the resources that it shares with the others. */
export interface Client {
  readonly http: HttpClient;
  readonly topics: TopicClient;
  readonly configs: Configs;
  /** The topics whose configs clients contend for. */
  readonly registers: TopicNames;
  /** The creation of shared topics, by name: the first client that needs one creates it. */
  readonly created: Map<string, Promise<void>>;
}

type Role = (client: Client, round: number) => Promise<void>;

/** The roles of every eight clients. */
export const ROLES: readonly Role[] = [contend, alter, own, contend, alter, count, own, read];

function drawKeyed({ prng }: HttpClient): boolean {
  return prng.below(100) < KEYED_PERCENT;
}

function contend({ http, topics }: Client): Promise<void> {
  return http.records.contended.use(http.prng, async (name) => {
    const { kind } = await topics.overHttp(drawTopicInput(name, http.prng), drawKeyed(http));
    return kind === "unknown";
  });
}

function read({ http, topics }: Client): Promise<void> {
  return http.records.contended.use(http.prng, async (name) => {
    await topics.overHttp({ kind: "describe", name }, false);
    return false;
  });
}

function alter(client: Client): Promise<void> {
  const { http, configs, registers } = client;
  const { prng } = http;
  return registers.use(prng, async (topic) => {
    await createOnce(client, topic);
    const drawn = prng.below(100);
    const seen = drawn < 60 ? await configs.read(http, topic) : null;
    if (drawn < 30 || (drawn < 60 && seen === null)) return false;
    const [first, second] = prng.below(2) === 0 ? REGISTERS : REGISTERS.toReversed();
    const changes = { [first as string]: prng.below(4) === 0 ? null : configs.newValue() };
    if (prng.below(3) === 0) changes[second as string] = configs.newValue();
    return (await configs.alter(http, { topic, changes, seen, isKeyed: drawKeyed(http) })) === null;
  });
}

async function count(client: Client, round: number): Promise<void> {
  const { http, configs } = client;
  const topic = `counter-${round % COUNTERS}`;
  await createOnce(client, topic);
  const seen = await configs.read(http, topic);
  if (seen === null) return;
  const changes = { "retention.ms": String(Number(seen.values["retention.ms"] ?? 0) + 1) };
  await configs.alter(http, { topic, changes, seen, isKeyed: true });
}

/**
 * Uses a topic that no other client uses, so a refusal reveals that a request was executed twice.
 */
async function own(client: Client, round: number): Promise<void> {
  const { http, configs } = client;
  const isKept = round % 2 === 0;
  const name = `${isKept ? KEPT_PREFIX : "once-"}${http.options.number}-${round}`;
  await mustSucceed(client, { kind: "create", name, partitions: 1 });
  await mustSucceed(client, { kind: "grow", name, count: 3 });
  // The reset changes nothing, and its key must be stored nevertheless.
  for (const value of [null, configs.newValue(), configs.newValue()]) {
    const seen = await configs.read(http, name);
    const changes = { "retention.ms": value };
    const output = await configs.alter(http, { topic: name, changes, seen, isKeyed: true });
    if (output?.kind !== "altered") reportFailure(client, `alter ${name}`, output);
  }
  if (!isKept) await mustSucceed(client, { kind: "delete", name });
}

function createOnce(client: Client, name: string): Promise<void> {
  const creation =
    client.created.get(name) ?? mustSucceed(client, { kind: "create", name, partitions: 1 });
  client.created.set(name, creation);
  return creation;
}

async function mustSucceed(client: Client, input: TopicInput): Promise<void> {
  const outcome = await client.topics.overHttp(input, true);
  if (outcome.kind === "answered" && outcome.output.kind === SUCCESS[input.kind]) return;
  reportFailure(client, `${input.kind} ${input.name}`, outcome);
}

function reportFailure({ http }: Client, operation: string, outcome: unknown): void {
  const violation = `${operation}, which no other client uses, ended as ${JSON.stringify(outcome)}`;
  http.records.run.findings.violations.push(violation);
}
