/**
 * HTTP clients that retry with idempotency keys, and subscribers of the log, under faults that
 * leave a majority.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { checkConfigHistory } from "../../../sim/linear/config-model.ts";
import { avoidableErrors } from "../checks/avoidable-errors.ts";
import type { Exchange } from "../checks/exchanges.ts";
import { logViolations } from "../checks/log-effects.ts";
import { readLog } from "../checks/log-record.ts";
import { Configs } from "../clients/configs.ts";
import { HttpClient } from "../clients/http-client.ts";
import { Records } from "../clients/records.ts";
import { Subscribers } from "../clients/subscribers.ts";
import { TopicClient } from "../clients/topic-client.ts";
import { TopicNames } from "../clients/topic-names.ts";
import { FAULTS } from "../driver/faults.ts";
import { committedOffset, type Run } from "../driver/run.ts";
import type { Workload, WorkloadPlan } from "../driver/run-workload.ts";
import { ROLES } from "./http-roles.ts";

/** Longer than the timeout of any gateway and than any freeze. */
const PATIENT_MS = 15_000;
/** An impatient client retries at another gateway while the first one is still working. */
const IMPATIENT_MS = 300;
const IMPATIENT_EVERY = 8;

export const HTTP_FAULTS = [
  "kill-leader",
  "kill-leader-until-replaced",
  "stop-leader-until-replaced",
  "stop-random",
] as const;

interface HttpOptions {
  readonly clients: number;
  readonly subscribers: number;
  /** Average pause of a client between two requests. */
  readonly restMs: number;
}

export function httpWorkload(options: HttpOptions): WorkloadPlan {
  return {
    // A frozen or starved controller must not cause fenced brokers, because some creations have to
    // succeed.
    quorum: { properties: { "broker.session.timeout.ms": "600000" } },
    create: (run) => new HttpWorkload(run, options),
  };
}

class HttpWorkload implements Workload {
  readonly faults = Object.fromEntries(HTTP_FAULTS.map((name) => [name, FAULTS[name]]));
  readonly #run: Run;
  readonly #options: HttpOptions;
  readonly #records: Records;
  readonly #configs: Configs;
  readonly #subscribers: Subscribers;

  constructor(run: Run, options: HttpOptions) {
    this.#run = run;
    this.#options = options;
    this.#records = new Records(run);
    this.#configs = new Configs(this.#records);
    this.#subscribers = new Subscribers(options.subscribers, run);
    run.evidence.add("streams.jsonl", () =>
      this.#subscribers.all.map(({ name, attempts }) => ({ name, attempts })),
    );
  }

  async start(): Promise<void> {
    await this.#subscribers.start();
    const registers = new TopicNames(() => {}, "register");
    const shared = { configs: this.#configs, registers, created: new Map() };
    for (let number = 0; number < this.#options.clients; number++) {
      const patienceMs = number % IMPATIENT_EVERY === 1 ? IMPATIENT_MS : PATIENT_MS;
      const http = new HttpClient(this.#records, { number, patienceMs, retries: true });
      const client = { http, topics: new TopicClient(http), ...shared };
      this.#run.startClient(`client ${number}`, async (round) => {
        await ROLES[number % ROLES.length]!(client, round);
        await sleep(http.prng.below(2 * this.#options.restMs + 1));
      });
    }
  }

  async readBack(): Promise<void> {
    const { quorate, findings } = this.#run;
    const lastOffset = (await committedOffset(quorate)) - 1;
    findings.addViolations(await this.#subscribers.reach(lastOffset));
    await this.#subscribers.stop();
    const log = await readLog(quorate, lastOffset);
    findings.addViolations(await this.#subscribers.violations(log));
    findings.addViolations(logViolations(log, this.#records.changes));
    await this.#records.readBack();
  }

  async finish(): Promise<void> {
    const { findings } = this.#run;
    await this.#subscribers.stop();
    this.#records.check();
    findings.addViolations(checkConfigHistory(this.#configs.history));
    this.#checkErrors();
    this.#measureWaits();
    for (const { streams, seen } of this.#subscribers.all) {
      findings.count("feed streams", streams);
      findings.count("feed events", seen.offsets.length);
    }
  }

  #checkErrors(): void {
    const { findings, signals } = this.#run;
    const senders = [
      ...this.#records.exchanges.map(({ client, request, patienceMs, attempts }) => {
        return {
          name: `client ${client} (${request.method} ${request.path})`,
          patienceMs,
          attempts,
        };
      }),
      ...this.#subscribers.all.map(({ name, attempts }) => ({
        name,
        patienceMs: Infinity,
        attempts,
      })),
    ];
    const { violations, delays, excused } = avoidableErrors(senders, signals.downtimes);
    findings.addViolations(violations);
    findings.delays.push(...delays);
    findings.count("HTTP errors that no gateway could avoid", excused.length);
  }

  #measureWaits(): void {
    const { findings, signals } = this.#run;
    const measure = (name: string, exchanges: readonly Exchange[]): void => {
      for (const ofClient of Map.groupBy(exchanges, ({ client }) => client).values()) {
        const waitsMs = ofClient.map(({ invokedAt, endedAt }) => endedAt - invokedAt);
        findings.measure(name, Math.max(...waitsMs));
      }
    };
    const patient = this.#records.exchanges.filter(({ patienceMs }) => patienceMs === PATIENT_MS);
    measure("longest wait of a patient client", patient);
    measure(
      "longest wait of a patient client at running gateways",
      patient.filter(({ attempts }) => !attempts.some((one) => signals.downtimes.overlaps(one))),
    );
  }
}
