/**
 * The two calls that a broker depends on: its registration, and the fetch of a change. Quorate gets
 * them through its HTTP API, self-hosted and as a Worker under Miniflare. Apache gets them in
 * Kafka's protocol, with its default linger of 25 ms and with none.
 *
 * - A registration is timed from its request to its response. It has a new broker ID, one listener
 *   and one log directory.
 * - A change creates a topic with one partition on three brokers. It is timed from its request
 *   until one of those brokers, whose fetch is already waiting, has decoded the topic and knows
 *   that it is committed. That broker uses `GET updates`, or Fetch.
 * - One client makes one request at a time, on an open connection to the active controller or its
 *   gateway. It removes the broker and the topic again, so that the cluster does not grow.
 * - One system runs at a time, with three controllers that flush to the same disk. All use loopback
 *   without TLS or a simulated delay. Only the Worker checks an access token, and only its
 *   controllers share one thread. Apache has the JVM flags of its start script.
 * - Every system first gets the same number of these requests from several clients, and then one
 *   round that does not count. The value of a round is the median of its requests.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { median, type SideName, UNDER_MINIFLARE, WITHOUT_LINGER } from "../../harness/sample.ts";
import type { Caller, Controllers, WithControllers } from "../broker-calls/calls.ts";
import { withSelfHosted, withWorker } from "../broker-calls/http-calls.ts";
import { withApache } from "../broker-calls/kafka-calls.ts";
import { FETCH, REGISTRATION } from "../broker-calls/results.ts";
import { short } from "../table.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

/** `peer` is the name of the system in the option `--against`. */
const SYSTEMS: readonly { side: SideName; peer?: string; start: WithControllers }[] = [
  { side: "quorate", start: withSelfHosted },
  { side: UNDER_MINIFLARE, start: withWorker },
  { side: "apache", peer: "apache", start: withApache("apache") },
  { side: WITHOUT_LINGER, peer: "apache-without-linger", start: withApache(WITHOUT_LINGER) },
];

/**
 * The numbers of registrations, and of topics. A JVM compiles a method after a number of calls, so
 * a warm-up of a fixed time would help the slower side less.
 */
const FULL = { warmUp: 4000, round: 100 };
const SMOKE = { warmUp: 32, round: 10 };
const WARM_UP_CLIENTS = 16;
/** Lets the followers catch up, and the broker send its next fetch. */
const PAUSE_MS = 20;
const TIMEOUT_MS = 1_200_000;

let lastSerial = 1000;

export const brokerCalls: Case = {
  id: "broker-calls",
  title: "registration and fetch, over HTTP and in Kafka's protocol",
  isOnRequest: true,
  rows: () =>
    [REGISTRATION, FETCH].flatMap((metric) =>
      ([UNDER_MINIFLARE, "apache", WITHOUT_LINGER] as const).map(
        (against): RowSpec => ({ metric, against, better: "less", goal: null }),
      ),
    ),
  async alone(measuring) {
    // A system takes longer to warm up than to measure, so each one serves all rounds.
    if (measuring.round > 0) return;
    const { against, recorder } = measuring;
    for (const { side, peer, start } of SYSTEMS) {
      if (peer !== undefined && !against.includes(peer)) continue;
      const what = `broker-calls, ${side}`;
      await recorder.attempt(what, () =>
        start((controllers) =>
          recorder.attempt(what, () => measure(controllers, side, measuring), TIMEOUT_MS),
        ),
      );
    }
  },
};

async function measure(
  controllers: Controllers,
  side: SideName,
  { samples, recorder, plan }: Measuring,
): Promise<void> {
  const counts = plan.smoke ? SMOKE : FULL;
  recorder.progress(`${side} warms up`);
  const warmUp = () => mediansOf(controllers, counts.warmUp / WARM_UP_CLIENTS, 0);
  await Promise.all(Array.from({ length: WARM_UP_CLIENTS }, warmUp));
  for (let round = -1; round < plan.rounds; round++) {
    const medians = await mediansOf(controllers, counts.round, PAUSE_MS);
    for (const [metric, value] of Object.entries(medians)) {
      const stage = round < 0 ? "warm-up" : `round ${round + 1}`;
      recorder.progress(`${side}, ${stage}, ${metric}: ${short(value)}`);
      if (round >= 0) samples.add({ case: "broker-calls", metric, side, round, value, unit: "ms" });
    }
  }
}

/** Registers `count` brokers, and creates as many topics, on a new connection. */
export async function mediansOf(controllers: Controllers, count: number, pauseMs: number) {
  const caller = await controllers.connect();
  const registrationsMs: number[] = [];
  const fetchesMs: number[] = [];
  try {
    while (fetchesMs.length < count) {
      await sleep(pauseMs);
      registrationsMs.push(await msToRegister(caller));
      await sleep(pauseMs);
      fetchesMs.push(await msUntilFetched(caller, controllers));
    }
  } finally {
    caller.close();
  }
  return { [REGISTRATION]: median(registrationsMs), [FETCH]: median(fetchesMs) };
}

async function msToRegister(caller: Caller): Promise<number> {
  const brokerId = ++lastSerial;
  const startMs = performance.now();
  await caller.register(brokerId);
  const elapsedMs = performance.now() - startMs;
  await caller.unregister(brokerId);
  return elapsedMs;
}

async function msUntilFetched(caller: Caller, controllers: Controllers): Promise<number> {
  const name = `topic-${++lastSerial}`;
  const fetched = controllers.untilFetched(name).then(() => performance.now());
  const startMs = performance.now();
  const [endMs] = await Promise.all([fetched, caller.createTopic(name)]);
  await caller.deleteTopic(name);
  return endMs - startMs;
}
