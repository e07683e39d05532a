/**
 * The plan of a run, drawn from its seed: the size of the world, the rates of random faults, and
 * the scheduled faults. Whether a kind of fault occurs at all, and how often, is drawn too (swarm
 * testing).
 */

import { Prng } from "../../src/base/prng.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import type { DamageFault, DoubleFault, Fault, ScheduledFault, Target } from "./fault.ts";
import { pick } from "./pick.ts";
import type { VoterChanges } from "./voters/voter-changes.ts";

/** Probabilities in thousandths. */
export interface Rates {
  /** A message between controllers, or a gateway call, is lost without an error. */
  readonly loss: number;
  readonly duplicate: number;
  /** A call was handled, but its caller gets an error. */
  readonly appliedButFailed: number;
  /** A Kafka connection breaks when bytes are sent on it. */
  readonly reset: number;
  /** A controller crashes after a transaction, which may or may not be on disk. */
  readonly crashAfterTransaction: number;
  /** A controller crashes between two outputs of a transaction. */
  readonly crashBetweenSends: number;
  /** Bytes of a connection arrive in two parts. */
  readonly splitBytes: number;
  /**
   * A controller crashes right after it has acknowledged the deletion of ACLs, before another one
   * knows that it is committed.
   */
  readonly crashAfterRevocation: number;
}

export interface Speeds {
  /** Minimum delay of a message. `spreadMs` is the usual random addition, `tailMs` a rare one. */
  readonly delayMs: number;
  readonly spreadMs: number;
  readonly tailPerMille: number;
  readonly tailMs: number;
  /** Maximum time until a transaction is durable. */
  readonly syncMs: number;
  /** Maximum time that a controller is busy with a batch of events. */
  readonly busyMs: number;
}

/** How clients use idempotency keys. */
interface IdempotencyKeyUse {
  /** Share of the changes with a key, in thousandths. */
  readonly perMille: number;
  /** Retention of the stored responses whose keys are reused for other requests. */
  readonly retentionMs: number;
  /**
   * Maximum delay of a retry after the write of another client (`clients/late-retries.ts`); absent
   * for no such retries.
   */
  readonly lateRetryMs?: number;
}

/** Limits of the write-behind store and of the log tail. */
interface WriteBehindLimits {
  readonly rows: number;
  readonly bytes: number;
  readonly records: number;
  readonly tailBytes: number;
}

/** The work budget of the controllers, and how long they work. */
export interface WorkLimits {
  /** The units that an event may spend; the default of the product if absent. */
  readonly budget?: number;
  /** How long a controller is busy for each access of its storage. */
  readonly accessMs: number;
}

export interface Plan {
  readonly seed: number;
  /** Number of events in the fault phase, and the minimum number in the whole run. */
  readonly faultyEvents: number;
  readonly totalEvents: number;
  readonly controllers: number;
  readonly brokers: number;
  readonly clients: number;
  readonly metadataVersion: number;
  readonly features: Readonly<Record<string, number>>;
  /** The server properties of every controller. */
  readonly properties: Readonly<Record<string, string>>;
  readonly administrators: number;
  /**
   * During the faults, clients, administrators and tools pause this many times as long between
   * their requests.
   */
  readonly pauseFactor?: number;
  /** A client decommissions brokers and starts other operations that move replicas. */
  readonly hasOperations?: boolean;
  /** Scripts reserve brokers for maintenance, and restart them. */
  readonly hasMaintenance?: boolean;
  /** The hosts keep properties in the log, and get new ones (`deployments/`). */
  readonly hasDeployments?: boolean;
  /** A client sets topic policies. */
  readonly hasPolicies?: boolean;
  /** Absent when no change has an idempotency key. */
  readonly idempotencyKeys?: IdempotencyKeyUse;
  /** Absent when all rows are written at once and the log has no tail in memory. */
  readonly writeBehind?: WriteBehindLimits;
  /** Absent when the work of an event takes no time and has the usual budget. */
  readonly work?: WorkLimits;
  /**
   * Small limits for snapshots and cleaning, as properties. With them, upgrades change the layout
   * of the state.
   */
  readonly snapshots?: Readonly<Record<string, string>>;
  /** The controllers run the SQL stores on SQLite, which faults can damage. */
  readonly usesSql?: boolean;
  /** Follows the other faults. */
  readonly doubleFault?: DoubleFault;
  /**
   * After all other phases, the controllers are lost once for each entry, and restored from this
   * source.
   */
  readonly restores?: readonly ("backup" | "broker")[];
  /** The voters are those of controller.quorum.voters, and each controller is formatted alone. */
  readonly isStatic?: boolean;
  /** The static voters that advertise an address at which nothing responds. */
  readonly misadvertisedIds?: readonly number[];
  /** Absent when the voters are fixed. Otherwise each controller is formatted alone. */
  readonly voterChanges?: VoterChanges;
  /** Absent when the controllers never park. Otherwise their quorate.park.idle.ms. */
  readonly parkIdleMs?: number;
  /** In a plan that parks, the brokers and clients run without a lull for this number of events. */
  readonly eventsBeforeLulls?: number;
  /** The hosts check the listeners of brokers, and the run has the episodes of `fencing/`. */
  readonly checksListeners?: boolean;
  /** Of these episodes only the one with this name. */
  readonly fencingEpisode?: string;
  /**
   * A broker that is wiped, and some that shut down, return with new log directories, and assign
   * their replicas to them.
   */
  readonly replacesDisks?: boolean;
  /** With `replacesDisks`: brokers also restart with their former disks. */
  readonly returnsDisks?: boolean;
  /**
   * An administrator keeps unreplicated and uneven topics, moves their replicas and changes their
   * configs. With `changesMinimum` it also changes the cluster's min.insync.replicas.
   */
  readonly unevenTopics?: { readonly changesMinimum: boolean };
  readonly rates: Rates;
  readonly speeds: Speeds;
  /** By controller: initial clock skew. */
  readonly skewMs: readonly number[];
  /** Controllers that start with the older build. */
  readonly olderBuilds: readonly number[];
  readonly faults: readonly ScheduledFault[];
}

/** Brokers, whose connections are anonymous, and the default principal of forwarded requests. */
export const SUPER_USERS: readonly string[] = ["User:ANONYMOUS", "User:simulated"];
export const FIRST_BROKER_ID = 101;
/** Maximum virtual duration of the fault phase. */
export const LONGEST_FAULTY_MS = 150_000;

/** The kinds of faults that need no feature. */
type FaultKind = Exclude<Exclude<Fault, DamageFault>["kind"], "site-outage" | "power-failure">;

export const FAULT_KINDS: readonly FaultKind[] = [
  "crash",
  "crash-all",
  "evict",
  "isolate",
  "split",
  "one-way",
  "bridge",
  "black-hole",
  "clog",
  "lag",
  "isolate-leaders",
  "isolate-new-leaders",
  "swizzle",
  "pause",
  "slow-disk",
  "disk-failure",
  "clock-jump",
  "second-instance",
  "upgrade",
  "lose-disk",
  "broker-crash",
  "broker-pause",
  "broker-shutdown",
];

/** Relative frequency of each kind of fault; 2 by default. */
const WEIGHTS: Readonly<Partial<Record<FaultKind, number>>> = {
  crash: 6,
  "crash-all": 1,
  pause: 4,
  "second-instance": 4,
  "lose-disk": 1,
};

/**
 * The plan of a seed before `features.ts` adds to it. The result is stable until this function
 * changes.
 */
export function drawBasePlan(seed: number, { needsPeers = false } = {}): Plan {
  const prng = Prng.fromNumber(seed);
  const controllers = pick(prng, [3, 3, 3, 5, 5, needsPeers ? 5 : 1]);
  const brokers = 3 + prng.below(3);
  const metadataVersion = pick(prng, [25, 25, 33, 21]);
  const elr = metadataVersion >= 26 || (metadataVersion >= 23 && prng.below(2) === 0) ? 1 : 0;
  const { crashAfterRevocation, ...administration } = drawAdministrators(seed);
  const rates: Rates = {
    loss: drawRate(prng, 30),
    duplicate: drawRate(prng, 40),
    appliedButFailed: drawRate(prng, 20),
    reset: drawRate(prng, 4),
    crashAfterTransaction: drawRate(prng, 4),
    crashBetweenSends: drawRate(prng, 4),
    splitBytes: drawRate(prng, 300),
    crashAfterRevocation,
  };
  const speeds: Speeds = {
    delayMs: pick(prng, [0.2, 1, 1, 5, 20]),
    spreadMs: pick(prng, [0.5, 2, 10, 40]),
    tailPerMille: drawRate(prng, 20),
    tailMs: 50 + prng.below(2500),
    syncMs: pick(prng, [0, 0.5, 2, 12]),
    busyMs: pick(prng, [0, 0.1, 0.5, 3]),
  };
  return {
    seed,
    faultyEvents: 9000,
    totalEvents: 10_000,
    controllers,
    brokers,
    clients: 2 + prng.below(5),
    metadataVersion,
    features: {
      "group.version": 1,
      ...(metadataVersion >= 24 ? { "transaction.version": 2 } : {}),
      ...(elr > 0 ? { "eligible.leader.replicas.version": 1 } : {}),
    },
    ...administration,
    ...drawIdempotencyKeys(seed),
    ...drawWriteBehind(seed),
    ...drawWork(seed),
    rates,
    speeds,
    skewMs: Array.from({ length: controllers }, () => prng.below(20_000) - 10_000),
    olderBuilds: prng.below(3) > 0 ? [] : [1 + prng.below(controllers)],
    faults: drawFaults(prng, controllers, brokers),
  };
}

/** Separate random streams, so that these parts do not change the rest of the plan. */
const ADMINISTRATION_STREAM = 7;
const KEYS_STREAM = 8;
const WRITE_BEHIND_STREAM = 9;
const WORK_STREAM = 10;

function drawWriteBehind(seed: number): Pick<Plan, "writeBehind"> {
  const prng = Prng.fromNumber(seed * 4096 + WRITE_BEHIND_STREAM);
  if (prng.below(4) === 0) return {};
  return {
    writeBehind: {
      rows: 1 + prng.below(pick(prng, [4, 64, 64, 1024])),
      bytes: pick(prng, [1_000_000, 1_000_000, 1 + prng.below(4000)]),
      records: 1 + prng.below(pick(prng, [4, 64, 256])),
      tailBytes: pick(prng, [prng.below(600), prng.below(6000), 1_000_000]),
    },
  };
}

/**
 * With the smallest budgets every operation is interrupted, although the simulated clusters are
 * small.
 */
function drawWork(seed: number): Pick<Plan, "work"> {
  const prng = Prng.fromNumber(seed * 4096 + WORK_STREAM);
  if (prng.below(3) === 0) return {};
  const accessMs = pick(prng, [0.01, 0.01, 0.05]);
  const budget = pick(prng, [null, 1 + prng.below(10), 5 + prng.below(45), 50 + prng.below(450)]);
  return { work: budget === null ? { accessMs } : { accessMs, budget } };
}

function drawIdempotencyKeys(seed: number): Pick<Plan, "idempotencyKeys"> {
  const prng = Prng.fromNumber(seed * 4096 + KEYS_STREAM);
  if (prng.below(2) === 0) return {};
  return {
    idempotencyKeys: {
      perMille: 1 + prng.below(1000),
      retentionMs: pick(prng, [1000, 3000, 12_000]),
      lateRetryMs: pick(prng, [1, 100, 2000]),
    },
  };
}

function drawAdministrators(
  seed: number,
): Pick<Plan, "properties" | "administrators"> & Pick<Rates, "crashAfterRevocation"> {
  const prng = Prng.fromNumber(seed * 4096 + ADMINISTRATION_STREAM);
  const authorizer: Record<string, string> = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": SUPER_USERS.join(";"),
    "allow.everyone.if.no.acl.found": pick(prng, ["false", "false", "true"]),
  };
  const tokens: Record<string, string> = {
    "delegation.token.secret.key": "simulated secret",
    "delegation.token.max.lifetime.ms": pick(prng, ["5000", "20000", "600000"]),
    "delegation.token.expiry.time.ms": pick(prng, ["1500", "10000"]),
    "delegation.token.expiry.check.interval.ms": pick(prng, ["300", "2000"]),
  };
  return {
    properties: {
      ...(prng.below(2) === 0 ? {} : authorizer),
      ...(prng.below(4) === 0 ? {} : tokens),
      "quorate.client.buffer.max.bytes": "1048576",
      "auto.leader.rebalance.enable": pick(prng, ["true", "true", "true", "false"]),
      "leader.imbalance.check.interval.seconds": pick(prng, ["1", "2", "30"]),
      "unclean.leader.election.interval.ms": pick(prng, ["500", "5000", "300000"]),
      "controller.quota.window.num": pick(prng, ["2", "11"]),
      "metadata.max.idle.interval.ms": pick(prng, ["0", "0", "0", "0", "0", "4000"]),
    },
    administrators: pick(prng, [0, 1, 1, 1, 2, 3]),
    crashAfterRevocation: drawRate(prng, 900),
  };
}

function drawFaults(prng: Prng, controllers: number, brokers: number): ScheduledFault[] {
  const hasLeaderChurn = prng.below(5) === 0;
  const kinds = FAULT_KINDS.filter(
    (kind) =>
      (hasLeaderChurn ? LEADER_CHURN.has(kind) : prng.below(2) === 0) &&
      (controllers > 1 || !NEEDS_PEERS.has(kind)),
  );
  if (kinds.length === 0) return [];
  const bag = kinds.flatMap((kind) => Array<FaultKind>(WEIGHTS[kind] ?? 2).fill(kind));
  const meanGapMs = pick(prng, [150, 400, 400, 1000, 3000]);
  const faults: ScheduledFault[] = [];
  for (let atMs = 1500; ;) {
    atMs += 10 + prng.below(2 * meanGapMs);
    if (atMs > LONGEST_FAULTY_MS) return faults;
    faults.push({ atMs, ...drawFault(prng, pick(prng, bag), controllers, brokers) });
  }
}

/** Some worlds have constant leader changes, each with a log tail that was not replicated. */
const LEADER_CHURN: ReadonlySet<FaultKind> = new Set([
  "isolate-leaders",
  "isolate-new-leaders",
  "crash",
  "lag",
]);

const NEEDS_PEERS: ReadonlySet<FaultKind> = new Set([
  "isolate",
  "split",
  "one-way",
  "bridge",
  "black-hole",
  "lag",
  "isolate-leaders",
  "swizzle",
  "lose-disk",
]);

function drawFault(prng: Prng, kind: FaultKind, controllers: number, brokers: number): Fault {
  const anyone = (): number => 1 + prng.below(controllers);
  const target: Target = prng.below(2) === 0 ? "leader" : anyone();
  const other: Target = target === "leader" ? anyone() : pick<Target>(prng, ["leader", anyone()]);
  const forMs = pick(prng, [20, 100, 500, 2500, 6000]) + prng.below(500);
  const downMs = pick(prng, [0, 5, 50, 500, 3000, 9000]) + prng.below(100);
  const broker = FIRST_BROKER_ID + prng.below(brokers);
  const order = Array.from({ length: controllers }, (_, i) => i + 1);
  prng.shuffle(order);
  switch (kind) {
    case "crash":
      return { kind, target, downMs };
    case "crash-all":
      return { kind, downMs };
    case "evict":
    case "upgrade":
    case "lose-disk":
      return { kind, target };
    case "isolate":
    case "bridge":
    case "pause":
    case "second-instance":
      return { kind, target, forMs };
    case "split":
      return { kind, side: order.slice(0, 1 + prng.below(controllers - 1)), forMs };
    case "one-way":
    case "black-hole":
    case "clog":
      return { kind, from: target, to: other, forMs };
    case "lag":
      return { kind, target, lagMs: 1500 + prng.below(1600), forMs: 2000 + prng.below(2000) };
    case "isolate-new-leaders":
      return { kind, leaders: 2 + prng.below(5), forMs: 100 + prng.below(3000) };
    case "isolate-leaders":
      return {
        kind,
        gapsMs: Array.from({ length: 2 + prng.below(6) }, () => 20 + prng.below(500)),
        forMs: 200 + prng.below(3500),
      };
    case "swizzle":
      return { kind, order, gapMs: 10 + prng.below(800) };
    case "slow-disk":
      return { kind, target, syncMs: 5 + prng.below(800), forMs };
    case "disk-failure":
      return { kind, target, accesses: 1 + prng.below(60) };
    case "clock-jump":
      return { kind, target, byMs: pick(prng, [-30_000, -3000, -200, 200, 3000, 30_000]) };
    case "broker-crash":
      return { kind, broker, downMs, wipe: prng.below(4) === 0 };
    case "broker-pause":
      return { kind, broker, forMs: forMs + pick(prng, [0, 0, 9000, 12_000]) };
    case "broker-shutdown":
      return { kind, broker, downMs };
  }
}

/** Zero in half of the plans, otherwise up to `most`. */
function drawRate(prng: Prng, most: number): number {
  return prng.below(2) === 0 ? 0 : 1 + prng.below(most);
}
