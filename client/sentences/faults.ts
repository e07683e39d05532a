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
    remedy:
      "The controller rebuilds its state by itself. If you self-host, check the disk and the memory.",
  },
  "log-damaged": {
    cause: "The stored log or a snapshot is damaged.",
    remedy:
      "Keep the other controllers running, so that it can fetch a good copy. If you self-host, check the disk.",
  },
  "storage-lost": {
    cause: "The database is unusable, or has lost data.",
    remedy:
      "Keep all other controllers running, so that it can rejoin with their help. Do not format it. If you self-host, check the disk.",
  },
  "storage-copied": {
    cause: "The storage is an older copy, or the clone of a running controller.",
    remedy:
      "Keep all other controllers running, so that it can fetch the current log. If it is a clone, stop it and format it with another node ID.",
  },
  "repair-blocked": {
    cause:
      "The controller needs a leader for its repair, but voting for one could lose acknowledged changes.",
    remedy:
      "Start the missing controllers, or deploy again on Cloudflare. If there is still no leader, `quorate recover` shows what a recovery would lose.",
  },
  "committed-records-lost": {
    cause: "The leader lacks records that were committed, so acknowledged changes are lost.",
    remedy:
      "Repeat the lost changes or recover the cluster, as docs/operating/faults.md#committed-records-lost explains.",
  },
  "state-diverged": {
    cause: "The controller's metadata differs from the majority's, even after a repair.",
    remedy:
      "Make sure that all controllers have the same build, and run `quorate verify`. If it still differs, see docs/operating/faults.md#state-diverged.",
  },
  "record-rejected": {
    cause:
      "A record from the leader does not fit this controller's metadata, so one of the two controllers is damaged.",
    remedy:
      "The controllers elect a leader and check their storage by themselves. If the fault returns, run `quorate verify`.",
  },
  "build-outdated": {
    cause:
      "The metadata was written by a newer build, and this controller cannot read it. It is not damaged.",
    remedy: "Deploy or start the newer build of Quorate again. Do not format, restore or recover.",
  },
  "commit-stalled": {
    cause: "The controller has resigned as leader, because no majority has stored its records.",
    remedy:
      "Look at the other controllers' faults, and run `quorate doctor` to measure their disks and network.",
  },
  "clock-skewed": {
    cause: "Its clock is more than 5 s away from the other controllers' clocks.",
    remedy:
      "Correct the clock. If this lasts on Cloudflare, move the controller with `quorate voter replace <id> <new id>`.",
  },
  "properties-differ": {
    cause: "Properties that protect the cluster differ between the controllers.",
    remedy:
      "Give all controllers the same values, and restart those that you change. Until then the rules depend on which controller answers.",
  },
  "peer-refused": {
    cause: "This controller and another running voter refuse each other's connections.",
    remedy: "Correct the address, the certificate or the credentials that the detail names.",
  },
  "quorum-conflict": {
    cause:
      "Controllers from before and from after a recovery or a restore are running, and they are separate quorums.",
    remedy:
      "Run `quorate status` on both sides, and stop one side. Format new directories for its controllers, and run `quorate voter add` or `quorate voter replace`: see docs/operating/recovery.md#two-quorums.",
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
      "Read their logs. A broker that is creating or deleting many partitions is only slow, so wait for it. Otherwise check the proxies between it and the controllers, and restart it only if its log shows errors or no progress. Stop no other broker until then.",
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
    remedy: "Check the brokers, their bridges and their network link.",
  },
  "replica-emptied": {
    cause:
      "Partitions stay offline, because the replica that could lead is in a new log directory. If it is empty, it would erase the other replicas.",
    remedy:
      "Start the brokers of all replicas, and run `quorate election unclean` to elect the most complete ones. If you have just recovered the cluster, run that command before you start any broker.",
  },
  "disk-full": {
    cause: "The disk is full.",
    remedy:
      "The controller deletes its history to make room. If that is not enough and you self-host, free some space, but do not delete any file in the data folder.",
  },
  "disk-read-only": {
    cause: "The file system or the database file is read-only.",
    remedy:
      "Look for disk errors in the kernel log, make the file system writable, and restart the controller.",
  },
  "disk-failed": {
    cause: "The operating system cannot read or write the database file.",
    remedy:
      "Check the kernel log, the free space and the limits of the process, or replace the disk.",
  },
  "restart-loop": {
    cause: "The controller has failed five times within 30 s.",
    remedy: "If its error names a disk or a property, correct that. Otherwise report a bug.",
  },
  "timers-stopped": {
    cause:
      "The controller's timers have stopped, so it cannot fence dead brokers or start an election.",
    remedy:
      "Restart the controller; on Cloudflare, deploy again. Unless the system clock was set back, report a bug.",
  },
  "controller-down": {
    cause: "The controller does not respond.",
    remedy:
      "On Cloudflare it should return by itself, and otherwise you can deploy again. If you self-host, check its process, its log and its network.",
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
    const remedy = `If the cluster has a leader, run \`quorate voter replace ${controllerId}\`. If most controllers are lost, follow docs/operating/recovery.md instead.`;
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
