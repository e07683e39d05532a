/**
 * Clients that work without a pause, under all faults. Most of them create, delete, extend and
 * describe a few contended topics; some create topics that are never deleted. Writes use Kafka and
 * HTTP, reads use HTTP. No request is retried.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { TopicInput } from "../../../sim/linear/topic-model.ts";
import { KEPT_PREFIX } from "../checks/topic-violations.ts";
import { HttpClient } from "../clients/http-client.ts";
import { KafkaCaller } from "../clients/kafka-caller.ts";
import { Records } from "../clients/records.ts";
import { drawTopicInput, TopicClient } from "../clients/topic-client.ts";
import { FAULTS } from "../driver/faults.ts";
import type { Workload, WorkloadPlan } from "../driver/run-workload.ts";

type Role = "contend" | "create" | "read";
/** The average pause of a client between two requests. */
type Pauses = Readonly<Record<Role, number>>;

const ROLES: readonly Role[] = [...Array(6).fill("contend"), "create", "create", "read"];
/**
 * The timeout of every second client, so that a frozen process still finds its requests when it
 * continues.
 */
const PATIENT_MS = 8000;
const IMPATIENT_MS = 700;
/**
 * Delay after a refused connection: without it the clients would take CPU time from the
 * controllers.
 */
const BACKOFF_MS = 5;
const NO_PAUSES_MS: Pauses = { contend: 0, create: 0, read: 0 };

export function linearizableWorkload(): WorkloadPlan {
  return {
    quorum: {},
    create: (run) => ({ faults: FAULTS, ...topicClients(new Records(run), NO_PAUSES_MS) }),
  };
}

/** The clients of this workload and their checks. */
export function topicClients(records: Records, pausesMs: Pauses): Omit<Workload, "faults"> {
  const callers: KafkaCaller[] = [];
  return {
    async start() {
      callers.push(
        ...ROLES.map((role, number) => startClient(records, role, number, pausesMs[role])),
      );
    },
    readBack: () => records.readBack(),
    async finish() {
      for (const caller of callers) caller.close();
      records.check();
    },
  };
}

/** Returns the Kafka connection of the client. */
function startClient(records: Records, role: Role, number: number, pauseMs: number): KafkaCaller {
  const { run, contended } = records;
  const patienceMs = number % 2 === 0 ? PATIENT_MS : IMPATIENT_MS;
  const http = new HttpClient(records, { number, patienceMs, retries: false });
  const kafka = new KafkaCaller(run.cluster.side, patienceMs);
  const topics = new TopicClient(http);
  const { prng } = http;

  /** Returns whether the outcome of a write is unknown. */
  const perform = async (input: TopicInput): Promise<boolean> => {
    const { kind } = await (input.kind === "describe" || prng.below(2) === 0
      ? topics.overHttp(input, false)
      : topics.overKafka(input, kafka));
    if (kind === "not-sent") await sleep(BACKOFF_MS);
    return kind === "unknown" && input.kind !== "describe";
  };
  const steps: Record<Role, (round: number) => Promise<unknown>> = {
    contend: () => contended.use(prng, (name) => perform(drawTopicInput(name, prng))),
    create: (round) =>
      perform({ kind: "create", name: `${KEPT_PREFIX}${number}-${round}`, partitions: 1 }),
    read: () => contended.use(prng, (name) => perform({ kind: "describe", name })),
  };
  run.startClient(`client ${number}`, async (round) => {
    await steps[role](round);
    if (pauseMs > 0) await sleep(prng.below(2 * pauseMs));
  });
  return kafka;
}
