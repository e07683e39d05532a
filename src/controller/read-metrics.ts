/** Reads the metrics of a controller, active or not. */

import { APIS } from "../protocol/apis.ts";
import type { BrokerSessions } from "../state/brokers/broker-sessions.ts";
import { KRAFT_VERSION } from "../state/features/features.ts";
import type { BrokerState } from "../state/model/metadata-view.ts";
import {
  type BrokerFacts,
  type ControllerFacts,
  type LatencyFacts,
  type MetadataFacts,
  type RaftFacts,
  type RuntimeFacts,
  UNFORMATTED_MEMBER,
} from "./api/controller-facts.ts";
import type { StorageFacts } from "./api/snapshots.ts";
import type { ControllerMetrics } from "./quorum/controller-metrics.ts";
import type { QuorumController } from "./quorum/quorum-controller.ts";
import { describeQuorumForApi } from "./quorum/quorum-description.ts";
import type { SampledStat } from "./quorum/sampled-stat.ts";

interface MetricsSource {
  /** Null until the controller is formatted. */
  readonly quorum: QuorumController | null;
  readonly metrics: ControllerMetrics;
  readonly storage: StorageFacts | null;
  /** Open Kafka connections. */
  readonly connections: number;
}

export function readMetrics(source: MetricsSource, nowMs: number): ControllerFacts {
  const { quorum } = source;
  return {
    isActive: quorum?.isActive ?? false,
    deploymentId: quorum?.config.deploymentId ?? 0,
    lastAppliedTimestampMs: quorum === null ? -1 : lastTimestampMs(quorum),
    nowMs,
    raft: quorum === null ? UNFORMATTED : readRaft(quorum, nowMs),
    metadata: quorum === null ? null : readMetadataFacts(quorum, nowMs),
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

function readRaft(quorum: QuorumController, nowMs: number): RaftFacts {
  const { replica, log } = quorum;
  const { role, leaderId, votedId, epoch, highWatermark } = replica;
  const state = replica.isLeader ? describeQuorumForApi(quorum, nowMs) : null;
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

function readMetadataFacts(quorum: QuorumController, nowMs: number): MetadataFacts | null {
  const { replica, log, sessions } = quorum;
  if (quorum.committedEndOffset < 0) return null;
  const view = quorum.committedView();
  log.onCommit(replica.highWatermark);
  return {
    brokers: view.brokers().map((broker) => brokerFacts(broker, sessions, nowMs)),
    counts: log.counter.counts(() => view, nowMs),
    rememberedAnswers: view.storedResponseCount(),
    features: { ...Object.fromEntries(view.features()), "kraft.version": KRAFT_VERSION },
  };
}

function brokerFacts(broker: BrokerState, sessions: BrokerSessions, nowMs: number): BrokerFacts {
  const { brokerId, fenced, inControlledShutdown } = broker;
  const unfencedState = inControlledShutdown ? "controlled-shutdown" : "active";
  return {
    brokerId,
    registration: fenced ? "fenced" : unfencedState,
    inControlledShutdown,
    sinceHeartbeatMs: sessions.sinceContactMs(broker, nowMs),
  };
}

function readRuntime({ quorum, metrics, connections }: MetricsSource, nowMs: number): RuntimeFacts {
  const { apiCalls, requests } = metrics;
  const named = [...requests].map(([api, count]) => [APIS[api].name, count]);
  return {
    uptimeMs: nowMs - metrics.startedMs,
    events: metrics.events,
    timedOutOperations: metrics.timedOutOperations,
    newActiveControllers: metrics.newActiveControllers,
    leaderChanges: Object.fromEntries(quorum?.replica.leaderChangeCounts ?? []),
    uncleanElections: quorum?.log.counter.elections.uncleanElections ?? 0,
    electionsFromElr: quorum?.log.counter.elections.electionsFromElr ?? 0,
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
    pendingAnswers: quorum?.pendingRequestCount ?? 0,
  };
}

function latencyFacts(stat: SampledStat, nowMs: number): LatencyFacts {
  return { averageMs: stat.average(nowMs), maxMs: stat.max(nowMs) };
}

/** Reads the timestamp from the log, which saves tracking it for every batch. */
function lastTimestampMs({ log }: QuorumController): number {
  return log.batchAt(log.endOffset - 1)?.timestampMs ?? -1;
}
