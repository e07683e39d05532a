/**
 * The parts of a run that workloads and faults share: the cluster, the clients and the findings.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "../../../../src/base/prng.ts";
import type { ControllerProcess } from "../../../harness/controller-process.ts";
import { Quorate, type QuorateOptions } from "../../../harness/quorate.ts";
import { Cluster } from "../../../harness/side/cluster.ts";
import { quorateSide } from "../../../harness/side/quorate-side.ts";
import { Acknowledgements } from "./acknowledgements.ts";
import type { Evidence } from "./evidence.ts";
import { Findings } from "./findings.ts";
import { Signals } from "./signals.ts";

/**
 * A controller aborts after a failed assertion, and a gateway fails a request after an unexpected
 * exception.
 */
const INTERNAL_ERROR = /"event":"(controller-aborted|request-failed)"/;
const RETRY_TIMEOUT_MS = 60_000;
const RETRY_MS = 50;

/** Receives each line of a controller. Returns true for an internal error that is no violation. */
type OutputMonitor = (controllerId: number, line: string) => boolean;

/** The cluster of a run. */
export interface ClusterPlan {
  readonly quorum: QuorateOptions;
  /** By default `Quorate.start`. */
  readonly startQuorum?: (options: QuorateOptions) => Promise<Quorate>;
  /** By default there are three simulated brokers. */
  readonly simulatedBrokerIds?: readonly number[];
}

export class Run {
  readonly quorate: Quorate;
  /** The quorum with the simulated brokers. */
  readonly cluster: Cluster;
  readonly evidence: Evidence;
  readonly findings: Findings;
  readonly signals: Signals;
  readonly writes = new Acknowledgements();
  readonly #seeds: Prng;
  readonly #clients: Promise<void>[] = [];
  #isOver = false;
  #monitor: OutputMonitor = () => false;

  private constructor(
    seed: number,
    parts: Pick<Run, "quorate" | "cluster" | "evidence" | "findings">,
  ) {
    this.#seeds = Prng.fromNumber(seed);
    this.quorate = parts.quorate;
    this.cluster = parts.cluster;
    this.evidence = parts.evidence;
    this.findings = parts.findings;
    this.signals = new Signals((controllerId, action) => {
      this.evidence.line(controllerId, action);
      this.findings.count(`action ${action}`);
    });
    this.evidence.add("downtimes.jsonl", () => this.signals.downtimes.all);
  }

  /** Starts three controller processes and the simulated brokers. */
  static async start(seed: number, plan: ClusterPlan, evidence: Evidence): Promise<Run> {
    const findings = new Findings();
    let run: Run | null = null;
    const onLine = (id: number, line: string): void => {
      evidence.line(id, line);
      const isExpected = run === null ? false : run.#monitor(id, line);
      if (!isExpected && INTERNAL_ERROR.test(line))
        findings.violations.push(`controller ${id} printed ${line}`);
    };
    const quorate = await (plan.startQuorum ?? Quorate.start)({ ...plan.quorum, onLine });
    const cluster = await Cluster.on(quorateSide(quorate), plan.simulatedBrokerIds);
    run = new Run(seed, { quorate, cluster, evidence, findings });
    return run;
  }

  monitorOutput(monitor: OutputMonitor): void {
    this.#monitor = monitor;
  }

  /**
   * A generator for one client or for the faults, so that their choices do not depend on the timing
   * of the others.
   */
  newPrng(): Prng {
    return Prng.fromNumber(this.#seeds.next());
  }

  async leader(): Promise<ControllerProcess> {
    return this.quorate.controller((await this.cluster.active()).id);
  }

  /**
   * Calls `step` again and again until `stopClients`. An exception ends the client and is a
   * violation.
   */
  startClient(name: string, step: (round: number) => Promise<unknown>): void {
    const repeat = async (): Promise<void> => {
      for (let round = 0; !this.#isOver; round++) await step(round);
    };
    const ended = repeat().catch((error: Error) => {
      this.findings.violations.push(`${name} failed: ${error.stack}`);
    });
    this.#clients.push(ended);
  }

  /** Resolves when every client has finished its current step. */
  async stopClients(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients);
  }
}

/**
 * Repeats a read until it succeeds: on a busy machine the quorum can be without a leader at any
 * time.
 */
export async function retry<T>(read: () => Promise<T>): Promise<T> {
  for (const endMs = performance.now() + RETRY_TIMEOUT_MS; ; await sleep(RETRY_MS)) {
    try {
      return await read();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}

/** The end offset of the committed log (exclusive). */
export async function committedOffset(quorate: Quorate): Promise<number> {
  return (await retry(() => quorate.get<{ high_watermark: number }>("/quorum"))).high_watermark;
}
