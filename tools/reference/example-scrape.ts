/**
 * A response of `/metrics` with a sample of every metric, formatted by the code of the gateway. The
 * values mean nothing.
 */

import { LatencyHistogram } from "../../src/base/latency-histogram.ts";
import {
  type ControllerFacts,
  UNFORMATTED_MEMBER,
} from "../../src/controller/call-data/controller-facts.ts";
import { ZERO_COUNTS } from "../../src/state/table/cluster-counts.ts";
import { backupFamily } from "../../workers/gateway/backup/backup-gauge.ts";
import { CERTIFICATES_HEADER } from "../../workers/gateway/http/front-headers.ts";
import { certificateFamily } from "../../workers/gateway/metrics/certificate-family.ts";
import { GatewayMetrics } from "../../workers/gateway/metrics/gateway-metrics.ts";
import { metricsPage } from "../../workers/gateway/metrics/metrics-page.ts";

const FAMILY = /^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n(.*)$/gm;
const COUNTS = { example: 0 };
const LATENCY = { averageMs: 0, maxMs: 0 };

/** The type makes the compiler ask for each new value. */
const FACTS: Required<ControllerFacts> = {
  isActive: true,
  lastAppliedTimestampMs: 0,
  nowMs: 0,
  stalenessMs: 0,
  raft: {
    ...UNFORMATTED_MEMBER,
    role: "leader",
    voters: 1,
    observers: 0,
    voterLags: [{ voterId: 1, records: 0 }],
  },
  metadata: {
    brokers: [
      { brokerId: 2, registration: "active", inControlledShutdown: false, sinceHeartbeatMs: 0 },
    ],
    counts: ZERO_COUNTS,
    operation: null,
    monitoredBrokers: 0,
    minIsrCounts: { "at-min-isr": 0, "under-min-isr": 0 },
    maintenanceIds: [],
    brokerTokens: [{ tokenId: "", principal: "", expiryMs: 0 }],
    rememberedAnswers: 0,
    features: { "metadata.version": 1 },
  },
  storage: {
    snapshots: [],
    logStartOffset: 0,
    logBytes: 0,
    oldestOffset: 0,
    isRebuilding: false,
    brokersAhead: [],
  },
  runtime: {
    uptimeMs: 0,
    timerDelayMs: 0,
    events: 0,
    timedOutOperations: 0,
    newActiveControllers: 0,
    leaderChanges: COUNTS,
    fencings: COUNTS,
    policyViolations: COUNTS,
    uncleanElections: 0,
    electionsFromElr: 0,
    appendedRecords: 0,
    fetchedRecords: 0,
    appendRatePerSecond: 0,
    fetchRatePerSecond: 0,
    commitLatency: LATENCY,
    electionLatency: LATENCY,
    commitLatencies: new LatencyHistogram().counts(),
    exceededLimits: COUNTS,
    apiCalls: COUNTS,
    requests: COUNTS,
    connections: 0,
    pendingAnswers: 0,
  },
};

/** In Prometheus' text format. */
function exampleScrape(): string {
  const gateway = new GatewayMetrics();
  gateway.record({ method: "GET", route: "/", status: 200, elapsedMs: 0 });
  const certificates = JSON.stringify([{ listener: "", store: "", expiryMs: 0 }]);
  return [
    metricsPage([{ controllerId: 1, isUp: true, facts: FACTS, faults: [], faultCounts: {} }]),
    backupFamily(0),
    certificateFamily(new Headers({ [CERTIFICATES_HEADER]: certificates })),
    gateway.text(),
  ].join("");
}

/** The metrics in that response, with the labels of their first sample. */
export function exampleMetrics(): { name: string; help: string; type: string; labels: string[] }[] {
  return [...exampleScrape().matchAll(FAMILY)].map(
    ([, name = "", help = "", type = "", sample = ""]) => ({
      name,
      help,
      type,
      labels: sample.match(/\w+(?==")/g) ?? [],
    }),
  );
}
