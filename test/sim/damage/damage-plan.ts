/**
 * Draws the faults of a world with damage. They have their own random stream, so the rest of the
 * plan stays as it is.
 */

import { Prng } from "../../../src/base/prng.ts";
import type { DamageFault, Fault, ScheduledFault, Target } from "../fault.ts";
import { pick } from "../pick.ts";
import { LONGEST_FAULTY_MS, type Plan } from "../plan.ts";

const DAMAGE_STREAM = 12;
const HOUR_MS = 3_600_000;
const STEPS_MS = [HOUR_MS / 6, 24 * HOUR_MS, 365 * 24 * HOUR_MS];
/** The tables with most of the data get more than their share. Null stands for a random table. */
const TABLES = ["state", "state_page", "raft_batch", null, null, null];

export const DAMAGE_KINDS: readonly DamageFault["kind"][] = [
  "flip-bit",
  "lose-rows",
  "lose-tail",
  "older-copy",
  "lose-database",
  "clock-step",
];

const STORED_TABLES = [
  ...["format", "raft_election", "raft_batch", "raft_epoch", "raft_start"],
  ...["raft_snapshot", "raft_snapshot_batch", "state", "state_page", "state_end"],
];

/** Events that must occur in a large number of seeds. */
export const DAMAGE_EVENTS = [
  ...DAMAGE_KINDS.map((kind) => `${kind} ${kind === "clock-step" ? "reported" : "repaired"}`),
  ...STORED_TABLES.flatMap((table) => [`flip-bit in ${table}`, `lose-rows in ${table}`]),
  ...["state", "log", "snapshot", "election", "format"].map((part) => `found in ${part}`),
  ...["state discarded", "all discarded", "clock stepped forward", "clock stepped back"],
].map((what) => `damage: ${what}`);

export function isDamage(fault: Fault): fault is DamageFault {
  return DAMAGE_KINDS.some((kind) => kind === fault.kind);
}

/** The same plan on SQL stores, with damage in addition to its faults. */
export function withDamage(plan: Plan): Plan {
  const { seed, controllers } = plan;
  // Of three voters, one that has lost its disk would be the whole minority for the rest of the
  // run.
  const others = plan.faults.filter(({ kind }) => kind !== "lose-disk" || controllers > 3);
  const faults = [...others, ...drawDamage(seed, controllers, LONGEST_FAULTY_MS)];
  // The clocks agree at first, so that a step makes one of them the exception.
  const skewMs = plan.skewMs.map((ms) => Math.floor(ms / 5));
  return { ...plan, usesSql: true, skewMs, faults: faults.sort((a, b) => a.atMs - b.atMs) };
}

/** Faults from the first seconds until `untilMs`, in the order of time. */
function drawDamage(seed: number, controllers: number, untilMs: number): ScheduledFault[] {
  const prng = Prng.fromNumber(seed * 4096 + DAMAGE_STREAM);
  // Damaged rows have the most variants.
  const bag = [...DAMAGE_KINDS, "flip-bit", "flip-bit", "lose-rows"] as const;
  const meanGapMs = pick(prng, [200, 600, 2000]);
  const faults: ScheduledFault[] = [];
  for (let atMs = 2000; ;) {
    atMs += 10 + prng.below(2 * meanGapMs);
    if (atMs > untilMs) return faults;
    faults.push({ atMs, ...drawFault(prng, pick(prng, bag), controllers) });
  }
}

function drawFault(prng: Prng, kind: DamageFault["kind"], controllers: number): DamageFault {
  const target: Target = prng.below(2) === 0 ? "leader" : 1 + prng.below(controllers);
  const place = {
    table: pick(prng, TABLES),
    draw: prng.below(2 ** 30),
    restarts: prng.below(2) === 0,
  };
  const restart = { othersDownMs: pick(prng, [null, prng.below(2000)]) };
  switch (kind) {
    case "flip-bit":
      return { kind, target, ...place };
    case "lose-rows":
      return { kind, target, ...place, rows: pick(prng, [1, 1, 3, 30]) };
    case "lose-tail":
      return { kind, target, ...restart, forMs: 10 + prng.below(500) };
    case "older-copy":
      return { kind, target, ...restart, forMs: 1000 + prng.below(6000) };
    case "lose-database":
      return { kind, target };
    case "clock-step": {
      const byMs = pick(prng, STEPS_MS) * pick(prng, [-1, 1]);
      return { kind, target, byMs, forMs: pick(prng, [100, 3000, 12_000]) + prng.below(500) };
    }
  }
}
