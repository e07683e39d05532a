/** Reads the metrics of a controller, active or not. */

import { APIS } from "../../protocol/apis.ts";
import type { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import { kraftVersionOf } from "../../state/features/features.ts";
import type { BrokerState } from "../../state/model/metadata-view.ts";
import {
  describeOperation,
  type OperationStatus,
} from "../../state/operations/operation-status.ts";
import { maintenanceIds } from "../../state/partitions/leader-election.ts";
import type { Leadership } from "../active/leadership.ts";
import {
  type BrokerFacts,
  type ControllerFacts,
  type LatencyFacts,
  type MetadataFacts,
  type OperationFacts,
  type RaftFacts,
  type RuntimeFacts,
  UNFORMATTED_MEMBER,
} from "../call-data/controller-facts.ts";
import { isStalled } from "../call-data/operations.ts";
import type { StorageFacts } from "../call-data/snapshots.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";
import type { ControllerMetrics } from "../engine/reporting/controller-metrics.ts";
import type { SampledStat } from "../engine/reporting/sampled-stat.ts";
import type { QuorumClock } from "../quorum/peers/quorum-clock.ts";
import type { QuorumParts } from "../quorum/quorum-description.ts";
import { describeQuorumForApi } from "../quorum/quorum-description.ts";
import type { ApiReads } from "../requests/reads/api-reads.ts";
import type { ReadSource } from "../requests/reads/read-source.ts";

interface MetricsParts extends QuorumParts {
  readonly settings: Settings;
  readonly leadership: Leadership;
  readonly clock: QuorumClock;
  readonly readSource: ReadSource;
  readonly reads: ApiReads;
}

interface MetricsSource {
  /** Null until the controller is formatted. */
  readonly parts: MetricsParts | null;
  readonly metrics: ControllerMetrics;
  readonly storage: StorageFacts | null;
  /** Open Kafka connections. */
  readonly connections: number;
}

export function readMetrics(source: MetricsSource, nowMs: number): ControllerFacts {
  const { parts } = source;
  return {
    isActive: parts?.leadership.isActive ?? false,
    lastAppliedTimestampMs: parts === null ? -1 : lastTimestampMs(parts.metadata),
    nowMs,
    stalenessMs: parts?.readSource.stalenessMs(nowMs) ?? undefined,
    raft: parts === null ? UNFORMATTED : readRaft(parts, nowMs),
    metadata: parts === null ? null : readMetadataFacts(parts, nowMs),
    storage: source.storage,
    runtime: readRuntime(source, nowMs),
  };
}

const UNFORMATTED: RaftFacts = {
  ...UNFORMATTED_MEMBER,
  voters: 0,
  observers: null,
  voterLags: null,
};

function readRaft(parts: MetricsParts, nowMs: number): RaftFacts {
  const { replica } = parts;
  const { log } = parts.metadata;
  const { role, leaderId, votedId, epoch, highWatermark } = replica;
  const state = replica.isLeader ? describeQuorumForApi(parts, nowMs) : null;
  return {
    role,
    leaderId,
    votedId,
    epoch,
    highWatermark,
    logEndOffset: log.endOffset,
    logEndEpoch: log.lastEpoch,
    voters: replica.voters().length,
    observers: state?.observers.length ?? null,
    voterLags:
      state?.voters.map(({ replicaId, logEndOffset }) => ({
        voterId: replicaId,
        records: log.endOffset - Math.max(logEndOffset, 0),
      })) ?? null,
  };
}

function readMetadataFacts(
  { replica, metadata, leadership, clock, reads }: MetricsParts,
  nowMs: number,
): MetadataFacts | null {
  const { log } = metadata;
  const sessions = leadership.active?.scope.sessions;
  if (metadata.committedEndOffset < 0) return null;
  const view = metadata.committedView();
  log.onCommit(replica.highWatermark);
  return {
    brokers: view.brokers().map((broker) => brokerFacts(broker, sessions, nowMs)),
    counts: log.counter.counts(() => view, nowMs),
    operation: operationFacts(describeOperation(view, clock.timeMs(nowMs))),
    monitoredBrokers: leadership.active?.scope.detector.monitoredCount(view, nowMs) ?? 0,
    minIsrCounts: reads.minIsrGauge.read(),
    maintenanceIds: maintenanceIds(view),
    brokerTokens: leadership.isActive ? reads.brokerTokenGauge.read() : [],
    rememberedAnswers: view.storedResponseCount(),
    features: { ...Object.fromEntries(view.features()), "kraft.version": kraftVersionOf(view) },
  };
}

function operationFacts(status: OperationStatus | null): OperationFacts | null {
  if (status === null || status.endedMs !== null) return null;
  return {
    isPaused: status.state === "paused",
    isStalled: isStalled(status),
    activeMoves: status.moves.length,
    slowMoves: status.moves.filter(({ slowReason }) => slowReason !== null).length,
    remainingMoves: status.remainingMoves ?? 0,
  };
}

function brokerFacts(
  broker: BrokerState,
  sessions: BrokerSessions | undefined,
  nowMs: number,
): BrokerFacts {
  const { brokerId, fenced, inControlledShutdown } = broker;
  const unfencedState = inControlledShutdown ? "controlled-shutdown" : "active";
  return {
    brokerId,
    registration: fenced ? "fenced" : unfencedState,
    inControlledShutdown,
    sinceHeartbeatMs: sessions?.sinceContactMs(broker, nowMs) ?? null,
  };
}

function readRuntime({ parts, metrics, connections }: MetricsSource, nowMs: number): RuntimeFacts {
  const { apiCalls, requests } = metrics;
  const named = [...requests].map(([api, count]) => [APIS[api].name, count]);
  return {
    uptimeMs: nowMs - metrics.startedMs,
    events: metrics.events,
    timedOutOperations: metrics.timedOutOperations,
    newActiveControllers: metrics.newActiveControllers,
    leaderChanges: Object.fromEntries(parts?.replica.leaderChangeCounts ?? []),
    fencings: Object.fromEntries(metrics.fencings),
    policyViolations: { ...metrics.policyViolations },
    uncleanElections: parts?.metadata.log.counter.elections.uncleanElections ?? 0,
    electionsFromElr: parts?.metadata.log.counter.elections.electionsFromElr ?? 0,
    appendedRecords: metrics.appendedRecords,
    fetchedRecords: metrics.fetchedRecords,
    appendRatePerSecond: metrics.appendRate.ratePerSecond(nowMs),
    fetchRatePerSecond: metrics.fetchRate.ratePerSecond(nowMs),
    commitLatency: latencyFacts(metrics.commitLatency, nowMs),
    electionLatency: latencyFacts(metrics.electionLatency, nowMs),
    commitLatencies: metrics.commitLatencies.counts(),
    exceededLimits: { ...metrics.exceededLimits },
    apiCalls: Object.fromEntries(apiCalls),
    requests: Object.fromEntries(named),
    connections,
    pendingAnswers: parts?.leadership.active?.pipeline.pendingRequestCount ?? 0,
  };
}

function latencyFacts(stat: SampledStat, nowMs: number): LatencyFacts {
  return { averageMs: stat.average(nowMs), maxMs: stat.max(nowMs) };
}

/** Reads the timestamp from the log, which saves tracking it for every batch. */
function lastTimestampMs({ log }: LocalMetadata): number {
  return log.intactBatchAt(log.endOffset - 1)?.timestampMs ?? -1;
}
