/**
 * One flipped bit at one controller: injects it, makes it matter, waits for the repair, and
 * classifies the outcome.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { quarantine } from "../../../../host/storage/databases/quarantine.ts";
import type { ControllerProcess } from "../../../harness/controller-process.ts";
import { withTimeout } from "../../../harness/wait.ts";
import type { FaultContext } from "../driver/faults.ts";
import { committedOffset, type Run, retry } from "../driver/run.ts";
import { type Answers, readAnswers, wrongAnswers } from "./answers.ts";
import type { Detections } from "./detections.ts";
import { type Flip, flipIn, WRITE_AHEAD_LOG } from "./flips.ts";
import { requireEqualVoters, requireHealthy } from "./health.ts";

const TOPIC_NAME = /(kept|contended)-[\w-]*\d/;
const SUSPENSION_MS = 10;
const ELECTION_WAIT_MS = 2000;

export class DamageFault {
  readonly #run: Run;
  readonly #context: FaultContext;
  readonly #victim: ControllerProcess;
  readonly #database: string;
  readonly #isRunning: boolean;
  readonly #isElected: boolean;
  readonly #detections: Detections;

  constructor(run: Run, context: FaultContext, detections: Detections) {
    const { prng, leader, followers } = context;
    this.#run = run;
    this.#detections = detections;
    this.#context = context;
    this.#victim = prng.below(2) === 0 ? leader : followers[0];
    this.#database = run.quorate.databaseOf(this.#victim.id);
    this.#isRunning = prng.below(4) === 0;
    this.#isElected = prng.below(2) === 0;
  }

  /**
   * `largeTopic` is read from the victim. Returns false, without damage, if the target is empty at
   * the victim.
   */
  async inject(target: string, largeTopic: string): Promise<boolean> {
    const { quorate, findings, evidence } = this.#run;
    const victim = this.#victim;
    const offset = (await committedOffset(quorate)) - 1;
    const startMs = performance.now();
    const flip = await this.#damage(target);
    if (flip === null) return false;
    this.#detections.begin(victim.id);
    const { span, position, mask } = flip;
    const place = `${span.kind} byte ${position - span.position}, mask ${mask}`;
    const record = span.record.subarray(0, 80).toString("latin1");
    evidence.line(
      victim.id,
      `flip in ${target}: ${place}, at ${position}, of ${JSON.stringify(record)}`,
    );
    const topics = [largeTopic, ...(TOPIC_NAME.exec(record)?.slice(0, 1) ?? [])];
    const paths = [
      ...topics.flatMap((name) => [`/topics/${name}/partitions?`, `/topics/${name}/configs?`]),
      "/topics?page_size=1000&",
      "/image?",
    ].map((path) => `${path}at_offset=${offset}`);
    const intact = this.#context.followers[1];
    const [right, given] = await Promise.all([
      readAnswers(quorate, intact.id, paths),
      this.#provoke(paths),
    ]);
    for (const answers of given) {
      findings.addViolations(wrongAnswers(answers, right));
      findings.count(
        "compared answers",
        [...answers.keys()].filter((path) => right.has(path)).length,
      );
    }
    const [fault] = this.#detections.reported;
    if (fault !== undefined) findings.count(`flips reported as ${fault}`);
    const isIntact = fault === "storage-lost" || (await this.#inspect());
    const harmless = isIntact ? "harmless" : "harmless so far, found by an integrity check";
    this.#count(target, span.kind, fault === undefined ? harmless : "detected and healed");
    this.#detections.end();
    findings.measure("time from a flip to the verified repair", performance.now() - startMs);
    return true;
  }

  async #damage(target: string): Promise<Flip | null> {
    const { signals, prng } = this.#context;
    const victim = this.#victim;
    const database = this.#database;
    if (this.#isRunning) {
      // The files must not change while they are read.
      signals.stop(victim);
      await sleep(SUSPENSION_MS);
      const flip = flipIn(database, target, prng);
      signals.continue(victim);
      return flip;
    }
    await signals.kill(victim);
    if (target !== WRITE_AHEAD_LOG) {
      // Otherwise the check of the write-ahead log would find the damage in all recently written
      // pages.
      const sql = new NodeSql(database);
      sql.all("PRAGMA wal_checkpoint(TRUNCATE)");
      sql.close();
    }
    const flip = flipIn(database, target, prng);
    if (flip === null) await signals.restart(victim);
    return flip;
  }

  /**
   * Uses the victim in every way until the quorum is verified. Returns what it has answered
   * meanwhile.
   */
  async #provoke(paths: readonly string[]): Promise<Answers[]> {
    const { quorate, signals } = this.#run;
    const given: Answers[] = [];
    const read = async () => given.push(await readAnswers(quorate, this.#victim.id, paths));
    if (this.#isRunning) {
      await read();
      await this.#verified();
      if (this.#detections.reported.length > 0) return given;
      // The caches of the process can hide the damage, which would then meet the next one.
      await signals.kill(this.#victim);
    }
    await signals.restart(this.#victim);
    await read();
    if (this.#isElected && this.#detections.reported.length === 0 && (await this.#elect()))
      await read();
    await this.#verified();
    return given;
  }

  /**
   * Gives the victim a longer log than the other follower has, and replaces the leader. Returns
   * whether the victim leads.
   */
  async #elect(): Promise<boolean> {
    const { quorate, signals, writes } = this.#run;
    await retry(() => requireHealthy(quorate));
    const leader = await this.#run.leader();
    const third = quorate.controllers.find((one) => one !== leader && one !== this.#victim)!;
    if (leader !== this.#victim) {
      signals.stop(third);
      // A victim that finds its damage now acknowledges nothing without the third controller.
      await withTimeout(ELECTION_WAIT_MS, writes.next(2), null);
      await signals.kill(leader);
      signals.continue(third);
      await Promise.all([signals.restart(leader), writes.require(1)]);
    }
    const leads = (await this.#run.leader()) === this.#victim;
    if (leads) this.#run.findings.count("victims that were elected");
    return leads;
  }

  /** Waits until a scrub of all voters finds nothing and their digests are equal. */
  async #verified(): Promise<void> {
    await retry(async () => {
      await requireHealthy(this.#run.quorate);
      const known = this.#detections.reported.length;
      await requireEqualVoters(this.#run.quorate);
      if (this.#detections.reported.length > known)
        throw new Error("the victim finds damage again and again");
    });
  }

  /**
   * Returns whether the file passes SQLite's integrity check, and replaces it otherwise. Damage to
   * the structure of a page can outlast a repair of its rows and fail a much later write, which
   * would coincide with the next flip.
   */
  async #inspect(): Promise<boolean> {
    const { signals } = this.#run;
    await signals.kill(this.#victim);
    const isIntact = hasIntactStructure(this.#database);
    if (!isIntact) quarantine(this.#database, this.#victim.id, "it fails the integrity check");
    await signals.restart(this.#victim);
    await retry(() => requireHealthy(this.#run.quorate));
    return isIntact;
  }

  #count(target: string, kind: string, outcome: string): void {
    const role = this.#victim === this.#context.leader ? "leader" : "follower";
    const victim = `${this.#isRunning ? "running" : "killed"} ${role}`;
    for (const group of ["in all", `in ${target}`, `of a ${kind}`, `at a ${victim}`])
      this.#run.findings.count(`flips ${group}, ${outcome}`);
  }
}

function hasIntactStructure(database: string): boolean {
  const sql = new NodeSql(database);
  try {
    return sql.all("PRAGMA integrity_check(1)")[0]?.integrity_check === "ok";
  } catch {
    return false;
  } finally {
    sql.close();
  }
}
