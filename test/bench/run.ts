/**
 * The order of a run: one quorum at a time, alternating between the sides, and the growing clusters
 * last.
 */

import { type KafkaSideName, WITHOUT_LINGER } from "../harness/sample.ts";
import { Cluster } from "../harness/side/cluster.ts";
import { startQuorate } from "../harness/side/quorate-side.ts";
import type { Case, Measuring, WithCluster } from "./case/case.ts";
import { sharesOf } from "./cpu-profile.ts";
import { Load } from "./load/load.ts";
import type { Options } from "./options.ts";
import { profileMetric, profileOf } from "./profiled.ts";
import type { Recorder } from "./recorder.ts";
import { APACHE_RELEASE, SMALL_HEAP_MB, startApache } from "./side/apache-side.ts";
import { startEtcd } from "./side/etcd-side.ts";

/** Measures the selected cases. A failed measurement is recorded, and the run continues. */
export async function runAll(options: Options, recorder: Recorder): Promise<void> {
  const run = new BenchmarkRun(options, recorder);
  try {
    await run.rounds();
    await run.growth();
    await run.apart();
    await run.takeProfiles();
  } finally {
    await run.load.close();
  }
}

class BenchmarkRun {
  readonly load = new Load();
  readonly #options: Options;
  readonly #recorder: Recorder;

  constructor(options: Options, recorder: Recorder) {
    this.#options = options;
    this.#recorder = recorder;
  }

  /** The order of the sides is reversed in every round. */
  async rounds(): Promise<void> {
    const { cases, plan, against } = this.#options;
    for (let round = 0; round < plan.rounds; round++) {
      for (const one of cases) {
        if (one.alone !== undefined) this.#recorder.progress(`round ${round + 1}: ${one.id} alone`);
        await this.#recorder.attempt(`${one.id}, round ${round + 1}`, async () => {
          await one.alone?.(this.#measuring(round));
        });
      }
      const sides: [string, () => Promise<void>][] = [
        ["quorate", () => this.#kafkaRound("quorate", round)],
      ];
      if (against.includes("apache"))
        sides.push(["apache", () => this.#kafkaRound("apache", round)]);
      // Another start of Apache would take longer than the rest of a short run.
      if (against.includes("apache-without-linger") && !plan.smoke)
        sides.push([WITHOUT_LINGER, () => this.#kafkaRound(WITHOUT_LINGER, round)]);
      if (against.includes("etcd")) sides.push(["etcd", () => this.#etcdRound(round)]);
      if (round % 2 === 1) sides.reverse();
      for (const [name, measure] of sides) {
        await this.#recorder.attempt(`${name}, round ${round + 1}`, measure);
      }
    }
  }

  /** Last, and in separate processes, because an inspector slows them down. */
  async takeProfiles(): Promise<void> {
    for (const { id, profiled } of this.#options.cases) {
      if (profiled === undefined) continue;
      this.#recorder.progress(`${id}, profile: ${profiled.what}`);
      await this.#recorder.attempt(`${id}, profile`, async () => {
        const start = (ports: readonly number[]) => profiled.start(ports, this.load);
        const profile = await profileOf(start, this.#options.plan);
        this.#recorder.profiles.set(id, profile);
        for (const [share, value] of sharesOf(profile)) {
          const metric = profileMetric(profiled.what, share);
          this.#recorder.samples.add({
            case: id,
            metric,
            side: "quorate",
            round: 0,
            value,
            unit: "",
          });
        }
      });
    }
  }

  /** Filling a cluster is expensive, so each side is filled once for all cases. */
  async growth(): Promise<void> {
    const { plan } = this.#options;
    if (this.#growingCases().length === 0 || plan.smoke) return;
    for (const name of this.#kafkaSides()) {
      await this.#recorder.attempt(`${name}, growing`, () =>
        this.#withCluster(name, plan.apacheHeapMb, (cluster) => this.#grow(cluster)),
      );
    }
  }

  async apart(): Promise<void> {
    const { cases, plan } = this.#options;
    for (const one of cases) {
      if (one.apart === undefined) continue;
      for (const name of this.#kafkaSides()) {
        this.#recorder.progress(`${one.id}: ${name}`);
        await this.#recorder.attempt(`${one.id}, ${name}`, async () => {
          const withCluster: WithCluster = (use, heapMb = plan.apacheHeapMb) =>
            this.#withCluster(name, heapMb, use);
          await one.apart?.(withCluster, this.#measuring(0));
        });
      }
    }
  }

  #kafkaSides(): KafkaSideName[] {
    return this.#options.against.includes("apache") ? ["quorate", "apache"] : ["quorate"];
  }

  #growingCases(): Case[] {
    return this.#options.cases.filter((one) => one.atSize ?? one.grown);
  }

  async #kafkaRound(name: KafkaSideName, round: number): Promise<void> {
    const { plan } = this.#options;
    const cases = this.#options.cases.filter((one) => {
      return one.round !== undefined && (name !== WITHOUT_LINGER || one.alsoWithoutLinger === true);
    });
    const doesGrow = plan.smoke && this.#growingCases().length > 0;
    if (cases.length === 0 && !doesGrow) return;
    this.#recorder.progress(`round ${round + 1}: ${name}`);
    await this.#withCluster(name, SMALL_HEAP_MB, async (cluster) => {
      for (const one of inOrder(cases)) {
        this.#recorder.progress(`round ${round + 1}: ${name}, ${one.id}`);
        await one.round?.(cluster, this.#measuring(round));
      }
      // A second start of Apache would take longer than all measurements.
      if (doesGrow) await this.#grow(cluster);
    });
  }

  async #etcdRound(round: number): Promise<void> {
    const cases = this.#options.cases.filter((one) => one.etcdRound !== undefined);
    if (cases.length === 0) return;
    this.#recorder.progress(`round ${round + 1}: etcd`);
    const etcd = await startEtcd();
    try {
      for (const one of inOrder(cases)) await one.etcdRound?.(etcd, this.#measuring(round));
    } finally {
      await etcd.close();
    }
  }

  async #grow(cluster: Cluster): Promise<void> {
    const { plan } = this.#options;
    const { name } = cluster.side;
    const cases = this.#growingCases();
    for (const size of cases.length === 0 ? [] : plan.sizes) {
      const before = cluster.partitions;
      this.#recorder.progress(`${name} grows to ${size} partitions`);
      const startMs = performance.now();
      await cluster.fill(size);
      const elapsedMs = performance.now() - startMs;
      const growth = { size, partitions: cluster.partitions - before, elapsedMs };
      for (const one of cases) {
        if (growth.partitions > 0) one.grown?.(cluster, growth, this.#measuring(0));
        if (one.atSize === undefined) continue;
        this.#recorder.progress(`${name} at ${size} partitions: ${one.id}`);
        await one.atSize(cluster, size, this.#measuring(0));
      }
    }
  }

  async #withCluster(
    name: KafkaSideName,
    heapMb: number,
    use: (cluster: Cluster) => Promise<void>,
  ): Promise<void> {
    const side = await (name === "quorate"
      ? startQuorate({ release: APACHE_RELEASE })
      : startApache(name, heapMb));
    const cluster = await Cluster.on(side);
    try {
      await use(cluster);
    } finally {
      await cluster.close();
    }
  }

  #measuring(round: number): Measuring {
    const { plan, against } = this.#options;
    const recorder = this.#recorder;
    return { samples: recorder.samples, recorder, load: this.load, plan, against, round };
  }
}

/** Cases that kill controllers run last, because later ones would measure new processes. */
function inOrder(cases: readonly Case[]): Case[] {
  const deadly = (one: Case): number => (one.id === "failover" ? 1 : 0);
  return [...cases].sort((a, b) => deadly(a) - deadly(b));
}
