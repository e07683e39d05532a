/**
 * The two calls that a broker depends on: its registration, and the fetch of a change. Quorate gets
 * them through its HTTP API, self-hosted and as a Worker under Miniflare, and self-hosted also in
 * Kafka's protocol. Apache gets them in Kafka's protocol, with its default linger of 25 ms and with
 * none.
 *
 * - A registration is timed from its request to its response. It has a new broker ID, one listener
 *   and one log directory.
 * - A change creates a topic with one partition on three brokers. It is timed from its request
 *   until one of those brokers, whose fetch is already waiting, has decoded the topic and knows
 *   that it is committed. That broker uses `GET updates`, or Fetch.
 * - Then the cluster grows to 100 brokers and 100,000 partitions, and 30 brokers wait. A change now
 *   creates a topic with one replica on each of them, and is timed until the last one has it.
 * - One client makes one request at a time, on an open connection to the active controller or its
 *   gateway. It removes the broker and the topic again, so that the cluster does not grow.
 * - Each system has three controllers that flush to the same disk. All use loopback without TLS or
 *   a simulated delay. Only the Worker checks an access token, and only its controllers share one
 *   thread. Apache has the JVM flags of its start script.
 * - Every system first gets the same number of these requests from several clients. The systems
 *   then take turns, while the others are idle. The value of a round is the median of its requests.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { median, type SideName, UNDER_MINIFLARE, WITHOUT_LINGER } from "../../harness/sample.ts";
import type { Caller, Controllers, WithControllers } from "../broker-calls/calls.ts";
import { type ClusterSize, Fleet } from "../broker-calls/fleet.ts";
import { withSelfHosted, withWorker } from "../broker-calls/http-calls.ts";
import { withApache, withKafkaListener } from "../broker-calls/kafka-calls.ts";
import {
  BROKER_CALLS_TABLE,
  FAN_OUT,
  FETCH,
  inKafkaProtocol,
  REGISTRATION,
} from "../broker-calls/results.ts";
import { type Contender, takeTurns } from "../broker-calls/turns.ts";
import { short } from "../table.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

interface System {
  readonly side: SideName;
  /** Its name in messages, if another system has the same side. */
  readonly name?: string;
  /** Its name in the option `--against`. */
  readonly peer?: string;
  readonly start: WithControllers;
  /** The rows in which its figure for a metric appears. */
  rowsOf(metric: string): readonly string[];
}

const overHttp = (metric: string) => [metric];
const inBoth = (metric: string) => [metric, inKafkaProtocol(metric)];

const SYSTEMS: readonly System[] = [
  { side: "quorate", start: withSelfHosted, rowsOf: overHttp },
  {
    side: "quorate",
    name: inKafkaProtocol("quorate"),
    start: withKafkaListener,
    rowsOf: (metric) => [inKafkaProtocol(metric)],
  },
  { side: UNDER_MINIFLARE, start: withWorker, rowsOf: overHttp },
  { side: "apache", peer: "apache", start: withApache("apache"), rowsOf: inBoth },
  {
    side: WITHOUT_LINGER,
    peer: "apache-without-linger",
    start: withApache(WITHOUT_LINGER),
    rowsOf: inBoth,
  },
];

interface Medians {
  readonly registrationMs: number;
  readonly fetchMs: number;
}

/** The measurements at one size of the cluster. */
interface Stage {
  readonly size: ClusterSize;
  /**
   * The numbers of registrations, and of topics, in the warm-up and in a round. A JVM compiles a
   * method after a number of calls, so a warm-up of a fixed time would help the slower side less.
   */
  readonly warmUp: number;
  readonly count: number;
  readonly metrics: readonly (readonly [metric: string, call: keyof Medians])[];
}

const SMALL: Stage = {
  size: { brokers: 3, waiting: 1, partitions: 0 },
  warmUp: 9600,
  count: 100,
  metrics: [
    [REGISTRATION, "registrationMs"],
    [FETCH, "fetchMs"],
  ],
};
const LARGE: Stage = {
  size: { brokers: 100, waiting: 30, partitions: 100_000 },
  warmUp: 800,
  count: 100,
  metrics: [[FAN_OUT, "fetchMs"]],
};
const FULL: readonly Stage[] = [SMALL, LARGE];
const SMOKE: readonly Stage[] = [
  { ...SMALL, warmUp: 32, count: 10 },
  { ...LARGE, size: { brokers: 30, waiting: 30, partitions: 2000 }, warmUp: 16, count: 10 },
];
const WARM_UP_CLIENTS = 16;
/** Lets the followers catch up, and the broker send its next fetch. */
const PAUSE_MS = 20;
/** The share of requests that begin each turn and do not count, because the system was idle. */
const LEAD_IN = 0.2;
/** A JVM goes on compiling after its turn, which would slow down the next system. */
const REST_MS = 2000;

/** Serials are also broker IDs, so they begin above those of the controllers. */
let lastSerial = 10_000;

export const brokerCalls: Case = {
  id: "broker-calls",
  title: "registration and fetch, over HTTP and in Kafka's protocol",
  isOnRequest: true,
  rows: () =>
    BROKER_CALLS_TABLE.rows.flatMap(({ label: metric, without }) =>
      ([UNDER_MINIFLARE, "apache", WITHOUT_LINGER] as const)
        .filter((against) => against !== without)
        .map((against): RowSpec => ({ metric, against, better: "less", goal: null })),
    ),
  async alone(measuring) {
    // A system takes longer to warm up than to measure, so each one serves all rounds.
    if (measuring.round > 0) return;
    const { against, recorder, plan } = measuring;
    const stages = plan.smoke ? SMOKE : FULL;
    await using cleanup = new AsyncDisposableStack();
    const contenders: Contender[] = [];
    for (const system of SYSTEMS) {
      const { side, name = side, peer, start } = system;
      if (peer !== undefined && !against.includes(peer)) continue;
      await recorder.attempt(`broker-calls, ${name}`, async () => {
        contenders.push(contenderOf(await keepRunning(start, cleanup), system, stages, measuring));
      });
    }
    await takeTurns(contenders, { stages: stages.length, rounds: plan.rounds }, recorder);
  },
};

/** Starts the controllers, and stops them when `cleanup` is disposed. */
async function keepRunning(start: WithControllers, cleanup: AsyncDisposableStack) {
  const started = Promise.withResolvers<Controllers>();
  const released = Promise.withResolvers<void>();
  const stopped = start((controllers) => {
    started.resolve(controllers);
    return released.promise;
  });
  stopped.catch(started.reject);
  return cleanup.adopt(await started.promise, () => {
    released.resolve();
    return stopped;
  });
}

export function contenderOf(
  controllers: Controllers,
  { side, name = side, rowsOf }: Omit<System, "start">,
  stages: readonly Stage[],
  { samples, recorder, plan }: Pick<Measuring, "samples" | "recorder" | "plan">,
): Contender {
  const fleet = new Fleet(controllers);
  // Brokers wait only during their system's turn, because their fetches cost the client CPU time.
  const inTurn = async (size: ClusterSize, work: () => Promise<unknown>): Promise<void> => {
    try {
      await fleet.growTo(size);
      await work();
    } finally {
      fleet.stopWaiting();
    }
    if (!plan.smoke) await sleep(REST_MS);
  };
  return {
    name,
    warmUp(stage) {
      const { size, warmUp } = stages[stage]!;
      recorder.progress(`${name} warms up with ${size.brokers} brokers`);
      const client = () => mediansOf(controllers, fleet, warmUp / WARM_UP_CLIENTS, 0);
      return inTurn(size, () => Promise.all(Array.from({ length: WARM_UP_CLIENTS }, client)));
    },
    measure(stage, round) {
      const { size, count, metrics } = stages[stage]!;
      return inTurn(size, async () => {
        await mediansOf(controllers, fleet, count * LEAD_IN, PAUSE_MS);
        const medians = await mediansOf(controllers, fleet, count, PAUSE_MS);
        for (const [label, call] of metrics) {
          const value = medians[call];
          for (const metric of rowsOf(label)) {
            recorder.progress(`${side}, round ${round + 1}, ${metric}: ${short(value)}`);
            samples.add({ case: "broker-calls", metric, side, round, value, unit: "ms" });
          }
        }
      });
    },
  };
}

/** Registers `count` brokers, and creates as many topics, on a new connection. */
export async function mediansOf(
  controllers: Controllers,
  fleet: Fleet,
  count: number,
  pauseMs: number,
): Promise<Medians> {
  const caller = await controllers.connect();
  const registrationsMs: number[] = [];
  const fetchesMs: number[] = [];
  try {
    while (fetchesMs.length < count) {
      await sleep(pauseMs);
      registrationsMs.push(await msToRegister(caller));
      await sleep(pauseMs);
      fetchesMs.push(await msUntilFetched(caller, fleet));
    }
  } finally {
    caller.close();
  }
  return { registrationMs: median(registrationsMs), fetchMs: median(fetchesMs) };
}

async function msToRegister(caller: Caller): Promise<number> {
  const brokerId = ++lastSerial;
  const startMs = performance.now();
  await caller.register(brokerId);
  const elapsedMs = performance.now() - startMs;
  await caller.unregister(brokerId);
  return elapsedMs;
}

async function msUntilFetched(caller: Caller, fleet: Fleet): Promise<number> {
  const name = `topic-${++lastSerial}`;
  const { replicas } = fleet;
  const fetched = fleet.untilFetched(name).then(() => performance.now());
  const startMs = performance.now();
  const [endMs] = await Promise.all([fetched, caller.createTopic(name, replicas)]);
  await caller.deleteTopic(name);
  return endMs - startMs;
}
