/**
 * Injects the faults that only a minority of the voters may have, and follows each damaged voter
 * until it has healed. Damaged storage and wrong clocks each have their own minority.
 */

import type { DamageError } from "../../../src/base/damage-error.ts";
import { Prng } from "../../../src/base/prng.ts";
import type { LogFields } from "../../../src/controller/engine/reporting/event-lines.ts";
import type { DamageFault, Mishap } from "../fault.ts";
import { pick } from "../pick.ts";
import { voterSetsOf } from "../voters/voter-sets.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";
import { ClockSteps } from "./clock-steps.ts";
import { remainingDamage } from "./remaining-damage.ts";
import { deleteRows, flipBit, rowCount } from "./row-damage.ts";

type FaultOf<Kind> = Extract<DamageFault, { kind: Kind }>;
type RowFault = FaultOf<"flip-bit" | "lose-rows">;
type CopyFault = Extract<DamageFault, { othersDownMs: unknown }>;

/**
 * A crash would undo damage in transactions that are not durable, so a fault waits for a moment
 * without them.
 */
const RETRY_MS = 7;
const MAX_RETRIES = 30;
/**
 * After a loss that the voter cannot detect, all voters respond within this time: well within the
 * wait after a start.
 */
const RESPONSIVE_WITHIN_MS = 2000;
const POLL_MS = 100;
const LOG_DAMAGE = {
  // The rebuild of the state needs the damaged records, but the end of the log is known.
  records: [
    "UPDATE raft_batch SET bytes = zeroblob(length(bytes)) WHERE rowid = (SELECT max(rowid) FROM raft_batch)",
    "DELETE FROM state",
  ],
  index: ["DELETE FROM raft_epoch"],
};

interface Damaged {
  /** The faults since the voter was last intact. */
  readonly kinds: DamageFault["kind"][];
  /** Whether it has discarded or lost data since then. */
  isRepaired: boolean;
  /** It may have acknowledged records up to this offset and lost them. */
  lostEndOffset: number;
  /** An older copy of its disk is going to return. */
  hasCopy: boolean;
}

export class DamageInjector {
  readonly #world: World;
  #unscrubbed: ControllerHost[] = [];
  readonly #damaged = new Map<ControllerHost, Damaged>();
  readonly clocks: ClockSteps;
  /** The voters that have lost writes without a trace, and have not caught up. */
  readonly #catchingUp = new Set<ControllerHost>();

  constructor(world: World) {
    this.#world = world;
    this.clocks = new ClockSteps(world);
  }

  /** True while no fault may begin, because a voter depends on the responses of all others. */
  get isCalm(): boolean {
    return this.#catchingUp.size > 0;
  }

  /** True while the older copy of a disk is going to return. */
  get hasCopy(): boolean {
    return [...this.#damaged.values()].some(({ hasCopy }) => hasCopy);
  }

  isDamaged(host: ControllerHost): boolean {
    return this.#damaged.has(host);
  }

  inject(fault: DamageFault, host: ControllerHost, retries = 0): void {
    const world = this.#world;
    if (!world.allowsFaults || world.committedEndOffset === 0) return;
    if (fault.kind === "clock-step") this.clocks.step(host, fault.byMs, fault.forMs);
    else if ([host, ...this.#damaged.keys()].every(({ disk }) => disk.pendingTransactions === 0)) {
      if (this.#mayDamage(host)) this.#damage(fault, host);
    } else if (retries < MAX_RETRIES) {
      world.scheduler.after(RETRY_MS, () => this.inject(fault, host, retries + 1));
    }
  }

  /**
   * An event has thrown a DamageError, and was rolled back. The host aborts the instance and passes
   * the damage to the next one.
   */
  onFound(instance: ControllerInstance, error: DamageError): void {
    const world = this.#world;
    const { host } = instance;
    // A replaced instance is indeed an older copy: the others know what its successor has stored.
    const isOutdated = instance !== host.instance && error.part === "copy";
    if (!(isOutdated || this.#damaged.has(host)) || error.part === "committed-records") {
      world.stop("no-false-alarm", `controller ${host.id} reports ${error.stack}`);
    }
    if (instance !== host.instance) host.end(instance);
    else if (host.crash(`aborts: ${error.message}`))
      host.restartAfter(world.hostPrng.below(50), error);
  }

  /**
   * Counts the damage that a controller reports, whether an event or the opening of its stores has
   * found it.
   */
  onLogLine(event: string, { detail }: LogFields): void {
    if (!["state-damaged", "log-damaged", "storage-lost", "storage-copied"].includes(event)) return;
    const part = /^(\w+): /.exec(String(detail))?.[1];
    if (part !== undefined) this.#world.coverage.count(`damage: found in ${part}`);
  }

  /** A controller is about to discard data, which only damage justifies. */
  beforeDiscard(host: ControllerHost, what: "state" | "all"): void {
    const damaged = this.#damaged.get(host);
    if (damaged === undefined) {
      this.#world.stop("no-false-alarm", `controller ${host.id} is intact and discards ${what}`);
    }
    this.#world.coverage.count(`damage: ${what} discarded`);
    damaged.isRepaired = true;
    if (what === "all") this.#beforeLoss(host, damaged, true);
  }

  /**
   * Corrects the clocks, and restarts the damaged voters: the scrub after a start finds what no
   * request reads.
   */
  end(): void {
    this.clocks.end();
    for (const host of this.#damaged.keys()) host.crash("restarts");
    this.#unscrubbed = [...this.#damaged.keys()].filter(({ disk }) => disk.durableEndOffset === 0);
  }

  /**
   * A start without a log begins no scrub, and the periodic one is beyond the end of a run.
   * Restarts such controllers once more if they are still damaged. Returns whether there are any.
   */
  restartUnscrubbed(): boolean {
    const hosts = this.#unscrubbed.splice(0).filter((host) => this.#damaged.has(host));
    for (const host of hosts) {
      host.crash("restarts");
      host.start();
    }
    return hosts.length > 0;
  }

  /** Whether all voters are intact, once no more faults occur. */
  haveAllHealed(): boolean {
    for (const [host, damaged] of this.#damaged) {
      if (reportsNoDamage(host) && remainingDamage(this.#world, host) === null)
        this.#onHealed(host, damaged);
    }
    return this.#damaged.size === 0;
  }

  #mayDamage(host: ControllerHost): boolean {
    const { hosts, plan } = this.#world;
    if (host.hasLostDisk && plan.voterChanges === undefined) return false;
    if (this.#damaged.has(host)) return true;
    const isFormatted = (each: ControllerHost): boolean =>
      each.disk.durableEndOffset > 0 || each.hasLostDisk || this.#damaged.has(each);
    return hosts.every(isFormatted) && this.hasRoom(host);
  }

  /** Whether the voters with damaged or lost disks are a minority, also with `next`. */
  hasRoom(next: ControllerHost): boolean {
    const { hosts, plan, voterAdministrator } = this.#world;
    const damaged = this.damagedHosts();
    if (plan.voterChanges !== undefined) return voterAdministrator.isMinority([...damaged, next]);
    const faulty = hosts.filter((host) => host.hasLostDisk || damaged.includes(host));
    return (faulty.length + 1) * 2 < hosts.length;
  }

  /** The controllers that have not healed yet. */
  damagedHosts(): ControllerHost[] {
    for (const [host, damaged] of this.#damaged) {
      const isBack =
        !damaged.hasCopy && host.disk.pendingTransactions === 0 && this.#hasCaughtUp(host);
      if (isBack && remainingDamage(this.#world, host) === null) this.#onHealed(host, damaged);
    }
    return [...this.#damaged.keys()];
  }

  /**
   * Stops a voter and damages its disk, also beyond the minority. A "copy" needs an earlier
   * `Disk.takeCopy`.
   */
  strike(host: ControllerHost, mishap: Mishap): void {
    const { disk } = host;
    host.crash("crashes");
    if (mishap === "down") return;
    const damaged = this.#track(host);
    if (mishap === "copy") {
      this.#stop(host, damaged, "older-copy");
      disk.restoreCopy();
    } else if (mishap === "database") {
      this.#stop(host, damaged, "lose-database");
      loseDatabase(host);
    } else {
      this.#struck(host, damaged, "lose-rows", `its ${mishap}`);
      for (const statement of LOG_DAMAGE[mishap])
        disk.durably(() => disk.database?.sql.exec(statement));
    }
  }

  #track(host: ControllerHost): Damaged {
    const damaged = this.#damaged.get(host) ?? {
      kinds: [],
      isRepaired: false,
      lostEndOffset: 0,
      hasCopy: false,
    };
    this.#damaged.set(host, damaged);
    return damaged;
  }

  #damage(fault: Exclude<DamageFault, FaultOf<"clock-step">>, host: ControllerHost): void {
    const damaged = this.#track(host);
    if ("draw" in fault) this.#damageRows(fault, host, damaged);
    else if (fault.kind === "lose-database") {
      this.#stop(host, damaged, fault.kind);
      loseDatabase(host);
      host.start();
    } else if (!damaged.hasCopy) {
      damaged.hasCopy = true;
      host.disk.takeCopy();
      const hasSameVoters = this.#monitorVoters(host);
      this.#world.scheduler.after(fault.forMs, () => {
        damaged.hasCopy = false;
        if (this.#world.allowsFaults && hasSameVoters()) this.#restoreCopy(fault, host, damaged);
      });
    }
  }

  /**
   * After a loss without a trace, a voter waits only for the voters of its log. The result tells
   * whether those of now are still the only ones.
   */
  #monitorVoters({ disk }: ControllerHost): () => boolean {
    const world = this.#world;
    if (world.plan.voterChanges === undefined) return () => true;
    const known = voterSetsOf(world, disk.log).at(-1)?.offset;
    return () => world.voterAdministrator.settledOffset === known;
  }

  #damageRows(fault: RowFault, host: ControllerHost, damaged: Damaged): void {
    const { disk } = host;
    const { database } = disk;
    if (database === null) throw new Error(`${fault.kind} needs a plan with usesSql`);
    const { sql } = database;
    const prng = Prng.fromNumber(fault.draw);
    const tables = database.tables().filter((name) => rowCount(sql, name) > 0);
    if (tables.length === 0) return;
    const table = tables.find((name) => name === fault.table) ?? pick(prng, tables);
    // Without a log, this can leave an empty database. That is `lose-database`, which only the host
    // can report.
    if (fault.kind === "lose-rows" && table === "format" && !tables.includes("raft_batch")) return;
    const place = disk.durably(() => {
      if (fault.kind === "flip-bit") return flipBit(sql, table, prng, fault.column);
      return deleteRows(sql, table, prng, fault.rows);
    });
    if (place === null) return;
    this.#struck(host, damaged, fault.kind, `${table} ${place}`);
    this.#world.coverage.count(`damage: ${fault.kind} in ${table}`);
    if (fault.restarts && host.crash("crashes")) host.restartAfter(prng.below(100));
  }

  #restoreCopy({ kind, othersDownMs }: CopyFault, host: ControllerHost, damaged: Damaged): void {
    const world = this.#world;
    this.#stop(host, damaged, kind);
    host.disk.restoreCopy();
    if (othersDownMs !== null) {
      // The voter with the longest log returns last, so that the others could elect a leader
      // without it.
      const others = world.hosts.filter((other) => other !== host);
      others.sort((a, b) => b.disk.log.endOffset - a.disk.log.endOffset);
      for (const [i, other] of others.entries()) {
        other.crash("crashes");
        other.restartAfter(i === 0 ? othersDownMs : 0);
      }
    }
    this.#catchingUp.add(host);
    world.network.isCalm = true;
    host.start();
    const poll = (): void => {
      if (this.#hasCaughtUp(host) || world.isHealed) this.#catchingUp.delete(host);
      else world.scheduler.after(POLL_MS, poll);
      world.network.isCalm = this.isCalm;
    };
    world.scheduler.after(RESPONSIVE_WITHIN_MS, () => {
      if (!this.#hasCaughtUp(host)) world.faults.endControllerFaults();
      poll();
    });
  }

  /** Ends the instances of a voter that is about to lose durable writes. */
  #stop(host: ControllerHost, damaged: Damaged, kind: DamageFault["kind"]): void {
    this.#struck(host, damaged, kind, "its disk");
    host.crash("crashes");
    host.endStaleInstance();
    damaged.isRepaired = true;
    this.#beforeLoss(host, damaged, kind === "lose-database");
  }

  #beforeLoss(host: ControllerHost, damaged: Damaged, isNoticed: boolean): void {
    const { hosts, checker } = this.#world;
    damaged.lostEndOffset = Math.max(...hosts.map(({ disk }) => disk.log.endOffset));
    checker.beforeLoss(host, isNoticed);
  }

  #hasCaughtUp(host: ControllerHost): boolean {
    const highWatermark = host.instance?.node.parts?.replica.highWatermark ?? -1;
    const committedEndOffset = Math.min(highWatermark, host.disk.durableEndOffset);
    return (
      reportsNoDamage(host) && committedEndOffset > (this.#damaged.get(host)?.lostEndOffset ?? 0)
    );
  }

  #struck(
    { id }: ControllerHost,
    { kinds }: Damaged,
    kind: DamageFault["kind"],
    where: string,
  ): void {
    kinds.push(kind);
    this.#world.trace.log(`controller ${id}`, () => `${kind} strikes ${where}`);
    this.#world.coverage.count(`fault ${kind}`);
  }

  #onHealed(host: ControllerHost, { kinds, isRepaired }: Damaged): void {
    this.#damaged.delete(host);
    this.#world.trace.log(`controller ${host.id}`, () => "is intact");
    for (const kind of kinds) {
      this.#world.coverage.count(`damage: ${kind} ${isRepaired ? "repaired" : "harmless"}`);
    }
  }
}

function reportsNoDamage({ instance }: ControllerHost): boolean {
  const unrelated = ["clock-skewed", "broker-stuck", "replica-emptied"];
  return (
    instance?.node.parts?.faults.current.every(({ name }) => unrelated.includes(name)) === true
  );
}

/** The host has found the file unusable, and starts with an empty one. */
function loseDatabase(host: ControllerHost): void {
  const { disk } = host;
  const { database } = disk;
  disk.durably(() => {
    for (const table of database?.tables() ?? []) database?.sql.exec(`DROP TABLE ${table}`);
    disk.discard("all");
  });
  host.lostStorage = "the file is not a database";
}
