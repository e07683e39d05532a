/** The state at the end of a run, read through the production views. */

import { crc32c } from "../../../src/base/crc32c.ts";
import { ApplyingLog } from "../../../src/controller/engine/metadata/applying-log.ts";
import { MAX_CLOCK_SKEW_MS } from "../../../src/controller/quorum/peers/clock-comparison.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";
import { stateImage } from "../../support/state-image.ts";
import { canLead } from "../clients/broker-views.ts";
import { remainingDamage } from "../damage/remaining-damage.ts";
import type { Disk } from "../storage/disk.ts";
import { settingsOf } from "../storage/stored-settings.ts";
import { wrongIndexes } from "./compare-indexes.ts";
import { wrongSnapshots } from "./compare-snapshots.ts";
import type { ControllerHost } from "./controller-host.ts";
import type { FinalLeader, FinalPartition, FinalReplica, FinalWorld } from "./observation.ts";
import type { World } from "./world.ts";

export function finalWorld(world: World): FinalWorld {
  readAllState(world);
  const leader = world.leader;
  const replicas: FinalReplica[] = [];
  // Equal rows have equal indexes.
  const wrong = new Map<number, readonly string[]>();
  for (const host of world.hosts) {
    const { id, instance, disk } = host;
    const replica = instance?.node.parts?.replica;
    const highWatermark = replica?.highWatermark ?? -1;
    const lastOffset = highWatermark - 1;
    const digest = rowsDigest(disk.state, lastOffset);
    const wrongHere =
      wrong.get(digest) ?? wrongIndexes(new MetadataReader(disk.state, lastOffset), disk.state);
    wrong.set(digest, wrongHere);
    replicas.push({
      id,
      // Controllers that are down or not formatted are included: at the end all must be back.
      role: replica?.role ?? "absent",
      epoch: replica?.epoch ?? -1,
      highWatermark,
      logEndOffset: disk.log.endOffset,
      logDigest: logDigest(disk),
      rowsDigest: digest,
      // Equal logs give equal rows, so one replay is enough.
      replayedRowsDigest: rowsDigest(replayedState(leader?.disk ?? disk), lastOffset),
      wrongIndexes: wrongHere,
      faults: outdatedFaults(world, host),
      damage: remainingDamage(world, host),
    });
  }
  const view =
    leader === null
      ? null
      : new MetadataReader(leader.disk.state, world.checker.committedHistory.endOffset - 1);
  const written = world.hosts.flatMap(({ disk }) => disk.retention.written);
  return {
    wrongSnapshots:
      leader === null ? [] : wrongSnapshots(written, leader.disk.log, replayedState(leader.disk)),
    replicas,
    brokers: world.brokers.map(({ id, image }) => ({
      id,
      fenced: view?.broker(id)?.fenced ?? null,
      endOffset: image.endOffset,
    })),
    partitions: view === null ? [] : partitionsOf(view),
    operations: world.checker.operations,
    settings: view === null ? [] : [...settingsOf(view)],
    leader: finalLeader(world),
  };
}

/**
 * The skews of the plan and the faults `clock-jump` are never corrected, and the directory of a
 * survivor can stay failed. Every other fault must have ended.
 */
function outdatedFaults({ hosts }: World, { instance, skewMs }: ControllerHost): string[] {
  const offlineCount = () => instance?.node.parts?.metadata.view().markedCounts().offlinePartitions;
  const isSkewed = hosts.some((other) => Math.abs(other.skewMs - skewMs) > MAX_CLOCK_SKEW_MS);
  return (instance?.node.parts?.faults.current ?? [])
    .filter(({ name }) => name !== "clock-skewed" || !isSkewed)
    .filter(({ name }) => name !== "replica-emptied" || offlineCount() === 0)
    .map(({ name, detail }) => `${name} (${detail})`);
}

/** Buffered rows and the table together must make up the whole state. */
function readAllState({ hosts }: World): void {
  for (const { instance, disk } of hosts) {
    disk.accessesUntilFailure = Number.POSITIVE_INFINITY;
    disk.begin();
    instance?.writeBehind?.readAll();
    disk.rollback();
  }
}

function finalLeader(world: World): FinalLeader | null {
  const { leader, scheduler, undisturbedSinceMs } = world;
  const hosts = world.voterAdministrator.voters.map(({ id }) => world.host(id));
  const instance = leader?.instance ?? null;
  const config = instance?.node.parts?.settings.config;
  if (instance === null || config === undefined) return null;
  const { skewMs } = instance.host;
  const agreeing = hosts.filter((host) => Math.abs(host.skewMs - skewMs) <= MAX_CLOCK_SKEW_MS);
  const expiresTokens =
    config.delegationTokenSecretKey !== null && agreeing.length * 2 > hosts.length;
  return {
    clockMs: instance.clockMs,
    undisturbedMs: scheduler.nowMs - undisturbedSinceMs,
    balancesEveryMs: config.autoLeaderRebalanceEnable
      ? config.leaderImbalanceCheckIntervalMs
      : null,
    expiresTokensEveryMs: expiresTokens ? config.delegationTokenExpiryCheckIntervalMs : null,
  };
}

function logDigest(disk: Disk): number {
  let digest = 0;
  for (const { baseOffset, epoch, checksum } of disk.log.entries) {
    digest = Math.imul(digest ^ baseOffset ^ (epoch << 20), 0x01000193) ^ checksum;
  }
  return digest;
}

function rowsDigest(store: VersionedStore, atOffset: number): number {
  return crc32c(Buffer.from(stateImage(store, atOffset).join()));
}

const replayed = new WeakMap<
  Disk,
  { readonly endOffset: number; readonly store: VersionedStore }
>();

function replayedState(disk: Disk): VersionedStore {
  let known = replayed.get(disk);
  if (known?.endOffset !== disk.log.endOffset) {
    const store = new MemoryVersionedStore();
    const log = new ApplyingLog(new MemoryLog(), store);
    for (const batch of readBatches(
      disk.log.read(0, Number.MAX_SAFE_INTEGER, disk.log.endOffset),
    )) {
      log.append(batch);
    }
    known = { endOffset: disk.log.endOffset, store };
    replayed.set(disk, known);
  }
  return known.store;
}

function partitionsOf(view: MetadataReader): FinalPartition[] {
  const partitions: FinalPartition[] = [];
  for (const { topicId } of view.topics("", Number.MAX_SAFE_INTEGER)) {
    for (const { partitionIndex, partition } of view.partitions(topicId)) {
      const { leader, leaderEpoch, partitionEpoch, isr, elr, replicas } = partition;
      const able = replicas.filter((replica) => canLead(view, partition, replica));
      const epochs = { leaderEpoch, partitionEpoch };
      partitions.push({ topicId, partitionIndex, leader, ...epochs, isr, elr, replicas, able });
    }
  }
  return partitions;
}
