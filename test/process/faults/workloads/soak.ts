/**
 * The workload `network` with TLS for a long time, with changes of the voters. Memory and storage
 * must level off.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { growthViolations, mediansOfThirds } from "../checks/growth.ts";
import { HttpClient } from "../clients/http-client.ts";
import type { Records } from "../clients/records.ts";
import { TopicClient } from "../clients/topic-client.ts";
import type { Fault } from "../driver/faults.ts";
import { killAndCompare } from "../driver/replicas.ts";
import type { Run } from "../driver/run.ts";
import type { WorkloadPlan } from "../driver/run-workload.ts";
import type { QuorateMachines } from "../network/machines.ts";
import { sum, type Usage } from "../soak/usage.ts";
import { voterChanges, voterFaults } from "../soak/voter-faults.ts";
import { networkWorkload } from "./network.ts";

/** No fault ends the processes of this controller, because a restart would hide a leak. */
const SURVIVOR_ID = 1;
/**
 * The load reaches these limits within the first third of an hour. It would need days for the
 * defaults.
 */
const LIMITS = {
  "metadata.log.max.record.bytes.between.snapshots": String(128 * 1024),
  "metadata.max.retention.bytes": String(1024 * 1024),
  "quorate.history.records": "5000",
  "quorate.verify.interval.ms": "300000",
};
/** Topics that are never deleted are rare, so that the metadata stays small. */
const PAUSES_MS = { contend: 400, create: 30_000, read: 300 };
const SAMPLE_MS = 5000;
const SAMPLES_PER_LINE = 12;
/** A shorter run does not reach `LIMITS` early enough, and only reports its figures. */
const MIN_CHECKED_MINUTES = 60;
const CLEANER = { number: 100, patienceMs: 8000, retries: false };

interface SoakOptions {
  readonly minutes: number;
  /** Gets the usage of each controller once a minute. */
  readonly print: (line: string) => void;
}

/** The samples of each quantity, by its name. */
type Series = Map<string, number[]>;

export function soakWorkload({ minutes, print }: SoakOptions): WorkloadPlan {
  const series: Series = new Map();
  const plan = networkWorkload({
    security: "ssl",
    properties: LIMITS,
    pausesMs: PAUSES_MS,
    faults: soakFaults,
    startClients(machines, records) {
      startSampling(machines, records.run, series, print);
      startCleaning(records);
    },
  });
  return {
    ...plan,
    async killAndCompare(run) {
      const growth = [...series].flatMap(([name, samples]) => {
        print(
          `${name}: medians ${mediansOfThirds(samples).join(", ")}, max ${Math.max(...samples)}`,
        );
        return minutes < MIN_CHECKED_MINUTES ? [] : growthViolations(name, samples);
      });
      return [...(await killAndCompare(run)), ...growth];
    },
  };
}

type Faults = Record<string, Fault["inject"]>;

function soakFaults(ofNetwork: Faults, machines: QuorateMachines, run: Run): Faults {
  const { "restart-all": _, ...faults } = ofNetwork;
  for (const name of ["kill-leader", "power-off-leader"]) {
    faults[name] = async (context) => {
      const leader = context.leader.id === SURVIVOR_ID ? context.followers[0] : context.leader;
      await voterChanges(run, SURVIVOR_ID).lead(leader.id);
      await ofNetwork[name]!({ ...context, leader });
    };
  }
  return { ...faults, ...voterFaults(machines, run, SURVIVOR_ID) };
}

function startSampling(
  machines: QuorateMachines,
  run: Run,
  series: Series,
  print: SoakOptions["print"],
): void {
  const add = (name: string, value: number): void =>
    void series.set(name, [...(series.get(name) ?? []), Math.round(value)]);
  run.startClient("sampler", async (round) => {
    for (const controller of run.quorate.controllers) {
      const { id } = controller;
      const usage = machines.usageOf(controller);
      if (usage === null) continue;
      if (round % SAMPLES_PER_LINE === 0) print(`controller ${id}: ${usageText(usage)}`);
      if (id !== SURVIVOR_ID) continue;
      add(`The resident KiB of controller ${id}`, sum(usage.rssBytes) / 1024);
      add(`The open files of controller ${id}`, usage.openFiles);
      add(`The stored KiB of controller ${id}`, usage.storageBytes / 1024);
    }
    await sleep(SAMPLE_MS);
  });
}

function usageText({ rssBytes, openFiles, storageBytes }: Usage): string {
  const resident = rssBytes.map((bytes) => Math.round(bytes / 2 ** 20)).join(" + ");
  return `${resident} MiB resident, ${openFiles} open files, ${Math.round(storageBytes / 1024)} KiB stored`;
}

/** Deletes the topics for which the clients no longer contend. */
function startCleaning(records: Records): void {
  const topics = new TopicClient(new HttpClient(records, CLEANER));
  records.run.startClient("cleaner", async () => {
    const [name] = records.retiredNames;
    if (name !== undefined) {
      const { kind } = await topics.overHttp({ kind: "delete", name }, false);
      if (kind === "answered") records.retiredNames.shift();
    }
    await sleep(1000);
  });
}
