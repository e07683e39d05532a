/**
 * The faults of controllers in words, for `quorate status`, `quorate doctor`, `quorate start` and
 * the console.
 */

import type { ControllerFault, KafkaQuorumMemberList } from "../generated/types.ts";

export interface FaultText {
  readonly cause: string;
  readonly remedy: string;
}

/** docs/operating/faults.md explains each fault in more detail. */
export const FAULT_TEXTS: Readonly<Record<ControllerFault["name"], FaultText>> = {
  "state-damaged": {
    cause: "A stored row of the metadata is damaged.",
    remedy: "The controller rebuilds its state by itself. Check the disk and the memory.",
  },
  "log-damaged": {
    cause: "The stored log or a snapshot is damaged.",
    remedy:
      "Keep the other controllers running: this one fetches the log from an intact leader. Check the disk.",
  },
  "storage-lost": {
    cause: "The database is unusable, or has lost the vote, the format document or transactions.",
    remedy:
      "Keep all other controllers running: this one rejoins with their help. Do not format it. Check the disk.",
  },
  "storage-copied": {
    cause: "The storage is an older copy, or the clone of a running controller.",
    remedy:
      "Keep all other controllers running: this one discards the copy and fetches the log. Stop a clone, and format it with another node id.",
  },
  "repair-blocked": {
    cause:
      "The repair cannot end by itself, because a vote of this controller could lose acknowledged changes.",
    remedy:
      "Start the missing controllers. If there is still no leader, `quorate recover` shows what may be lost, and continues from the best copy with `--execute`.",
  },
  "committed-records-lost": {
    cause: "The leader lacks records that were committed, so acknowledged changes are lost.",
    remedy:
      "Repeat the lost changes from the audit log, or return to the quarantined log with `quorate recover`. Check the other disks. A restart of this controller ends the fault.",
  },
  "state-diverged": {
    cause: "This controller's metadata differs from the majority's, even after a repair.",
    remedy: "Run the same build on all controllers, check the memory, and run `quorate verify`.",
  },
  "record-rejected": {
    cause: "A record of the leader does not fit the metadata, so one of the two is damaged.",
    remedy:
      "The controllers elect a leader and check their storage by themselves. If the fault returns, run `quorate verify`.",
  },
  "build-outdated": {
    cause:
      "The metadata was written by a newer build, and this controller cannot read it. It is not damaged.",
    remedy: "Start the newer build of Quorate on the same data. Do not format, restore or recover.",
  },
  "commit-stalled": {
    cause: "The controller has resigned as leader, because no majority has stored its records.",
    remedy: "Check the faults, the disks and the network of the other controllers.",
  },
  "clock-skewed": {
    cause: "The clock is far from those of the other controllers.",
    remedy:
      "Correct the clock. Until then the controller deletes nothing by time, and leads only if no other one can.",
  },
  "properties-differ": {
    cause: "Properties that protect the cluster differ between the controllers.",
    remedy:
      "Give all controllers the same values, and restart those that you change. Until then the rules depend on which controller answers.",
  },
  "peer-refused": {
    cause: "Another voter runs, but the two controllers do not accept each other.",
    remedy: "Correct the address, the certificate or the credentials that the detail names.",
  },
  "quorum-conflict": {
    cause:
      "Controllers from before and from after a recovery or a restore are running, and they are separate quorums.",
    remedy:
      "Run `quorate status` on both sides, and stop one side. Format new directories for its controllers, and run `quorate voter add` or `quorate voter replace`: see docs/operating/recovery-self-hosted.md#two-quorums.",
  },
  "broker-ahead": {
    cause: "Brokers have newer metadata than the quorum, so they get no further changes.",
    remedy:
      "To keep their metadata, stop the controllers and run `quorate recover` with the directory of such a broker as `--use`. Deleting their `__cluster_metadata-0` can lose messages, and so can the restart of an HTTP broker. Read docs/operating/recovery.md#brokers-with-newer-metadata first.",
  },
  "broker-stuck": {
    cause:
      "Brokers send heartbeats, but have stopped applying metadata. They do not learn when they become leaders.",
    remedy:
      "Check their logs, and the proxies between them and the controllers. If the cause is in a broker, restart it. Stop no other broker until then.",
  },
  "broker-id-conflict": {
    cause:
      "A broker has the same node ID as a controller. A Kafka broker crashes whenever that controller is the leader.",
    remedy:
      "Give the broker another `node.id` and empty log directories, and unregister its old ID. If it already stores messages, read docs/operating/faults.md#broker-id-conflict first.",
  },
  "brokers-silent": {
    cause:
      "All brokers have fallen silent together, so their fencing is on hold. They keep their partitions, but may be down.",
    remedy:
      "Check the brokers, their bridges and their network link. The hold ends when they return, when one of them restarts, or at its time limit.",
  },
  "replica-emptied": {
    cause:
      "Partitions stay offline, because the replica that could lead is in a new log directory. If it is empty, it would erase the other replicas.",
    remedy:
      "Start the brokers of all replicas, and run `quorate election unclean`. It compares the logs, and elects the most complete replica of each partition. After a recovery, run it before you start a broker.",
  },
  "disk-full": {
    cause: "The disk is full.",
    remedy:
      "The controller deletes its history. If the fault remains, free some space, but delete no file of the data folder. The controller then returns.",
  },
  "disk-read-only": {
    cause: "The file system or the database file is read-only.",
    remedy:
      "Look for disk errors in the kernel log, make it writable again, and restart the process.",
  },
  "disk-failed": {
    cause: "The operating system cannot read or write the database file.",
    remedy:
      "Check the kernel log, the free space and the limits of the process, or replace the disk.",
  },
  "restart-loop": {
    cause: "The controller has failed five times within 30 s.",
    remedy:
      "Read the reason in its log. If the reason is not the disk or a property, report a bug.",
  },
  "timers-stopped": {
    cause:
      "The timers of the controller have stopped, so it fences no dead broker and starts no election.",
    remedy:
      "Restart the controller; on Cloudflare, deploy again. Unless the system clock was set back, report a bug.",
  },
  "controller-down": {
    cause: "The controller cannot start, is suspended or overloaded, or the network has failed.",
    remedy: "Check its process and its log.",
  },
};

/** The faults whose rules in ops/alerts.yml are critical. */
const CRITICAL_FAULTS: readonly string[] = [
  "repair-blocked",
  "committed-records-lost",
  "state-diverged",
  "quorum-conflict",
  "broker-ahead",
  "broker-stuck",
  "brokers-silent",
  "replica-emptied",
  "disk-full",
  "disk-read-only",
  "disk-failed",
  "restart-loop",
  "timers-stopped",
] satisfies ControllerFault["name"][];

/**
 * The fault name for a voter with empty storage. The controller cannot report this itself, because
 * only the others still know that it is a voter.
 */
const EMPTY_VOTER = "controller-empty";

const UNKNOWN: FaultText = {
  cause: "This version of Quorate does not know the fault.",
  remedy: "See docs/operating/faults.md of the version that the controller runs.",
};

/** A current fault of a controller. */
export interface NamedFault {
  readonly controllerId: number;
  readonly name: string;
  /** Null if no controller can authorize the caller. */
  readonly detail: string | null;
}

export function faultText({ controllerId, name }: Omit<NamedFault, "detail">): FaultText {
  if (name === EMPTY_VOTER) {
    const remedy = `Run \`quorate voter replace ${controllerId}\`.`;
    return { cause: "The voter has lost its storage.", remedy };
  }
  return Object.hasOwn(FAULT_TEXTS, name) ? FAULT_TEXTS[name as ControllerFault["name"]] : UNKNOWN;
}

/** Returns a fault's severity. Faults that this version does not know count as warnings. */
export function faultSeverity(name: string): "warning" | "critical" {
  return CRITICAL_FAULTS.includes(name) ? "critical" : "warning";
}

export function faultsOfMembers({ data }: KafkaQuorumMemberList): NamedFault[] {
  return data.flatMap(({ controller_id: controllerId, state, faults }) => [
    ...faults.map(({ name, detail }) => ({ controllerId, name, detail })),
    ...(state?.role === "unformatted" ? [{ controllerId, name: EMPTY_VOTER, detail: null }] : []),
  ]);
}

/**
 * Extracts the faults from `/metrics`, which works even when no controller can list the members.
 */
export function faultsOfMetrics(metrics: string): NamedFault[] {
  const samples = metrics.matchAll(
    /^quorate_controller_fault\{controller_id="(\d+)",fault="([\w-]+)"\} 1$/gm,
  );
  return [...samples].map(([, id, name = ""]) => ({
    controllerId: Number(id),
    name,
    detail: null,
  }));
}

/** One line with the name, the cause, the remedy and the detail. */
export function faultSentence({ controllerId, name, detail }: NamedFault): string {
  const { cause, remedy } = faultText({ controllerId, name });
  return `Controller ${controllerId}: ${name}. ${cause} ${remedy}${detail === null ? "" : ` (${detail})`}`;
}
