/** The health verdict has the thresholds and the severities of the rules in ops/alerts.yml. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { KafkaQuorum } from "../../../client/generated/types.ts";
import {
  type BrokerFacts,
  type HealthFacts,
  judgeHealth,
} from "../../../client/sentences/health.ts";
import { FAULT_NAMES } from "../../../src/controller/call-data/faults.ts";

const RULES = [
  ...readFileSync(new URL("../../../ops/alerts.yml", import.meta.url), "utf8").matchAll(
    /- alert: (\w+)\n +expr: (.*)\n(?: +for: .*\n)? +labels: \{ severity: (\w+) \}/g,
  ),
].map(([, name = "", expr = "", severity]) => ({ name, expr, severity }));

const NO_PROBLEMS = {
  offline_partitions: 0,
  under_min_isr_partitions: 0,
  at_min_isr_partitions: 0,
  under_replicated_partitions: 0,
};

/** One further broker is active. */
function withBrokers(length: number, fields: Partial<BrokerFacts>): HealthFacts {
  const active = { is_fenced: false, is_in_controlled_shutdown: false };
  const brokers = Array.from({ length }, (_, id) => ({ broker_id: id, ...active, ...fields }));
  return { brokers: [...brokers, { broker_id: length, ...active }] };
}

/** Voter 2 has just fetched. */
function withLag(lag: number, behindMs = 10_000): HealthFacts {
  const nowMs = 1_000_000;
  const voters = [1, 2].map((id) => ({
    replica_id: id,
    lag: id === 2 ? lag : 0,
    last_fetch_timestamp_ms: nowMs,
    last_caught_up_timestamp_ms: id === 2 ? nowMs - behindMs : nowMs,
  }));
  return { quorum: { voters, observers: [], elections: [] } as unknown as KafkaQuorum };
}

const withFault = (name: string): HealthFacts => ({
  faults: [{ controllerId: 1, name, detail: null }],
});

/** The facts for a value of the metric that a rule compares with its threshold. */
const BY_VALUE: Readonly<Record<string, (value: number) => HealthFacts>> = {
  OfflinePartitions: (value) => ({ counts: { ...NO_PROBLEMS, offline_partitions: value } }),
  UnderMinIsr: (value) => ({ counts: { ...NO_PROBLEMS, under_min_isr_partitions: value } }),
  AtMinIsr: (value) => ({ counts: { ...NO_PROBLEMS, at_min_isr_partitions: value } }),
  FencedBrokers: (value) => withBrokers(value, { is_fenced: true }),
  LongMaintenance: (value) =>
    withBrokers(value, { maintenance: { holder: "h", state: "drained" } }),
  VoterBehind: withLag,
};

const WITHOUT_VALUE: Readonly<Record<string, HealthFacts>> = {
  NoActiveController: { outage: "No active controller." },
  NoActiveBroker: {
    brokers: [
      { broker_id: 1, is_fenced: false, is_in_controlled_shutdown: false, is_silent: true },
    ],
  },
  BackupOverdue: { backupAgeMs: 27 * 3_600_000 },
  ControllerEmpty: withFault("controller-empty"),
};

const severitiesOf = (facts: HealthFacts) => judgeHealth(facts).findings.map((one) => one.severity);
const ruleOf = (name: string) => RULES.find((rule) => rule.name === name)!;

test.each(Object.entries(BY_VALUE))("a finding begins above the threshold of %s", (name, facts) => {
  const { expr, severity } = ruleOf(name);
  const threshold = Number(/ > (\d+)$/.exec(expr)![1]);
  expect(severitiesOf(facts(threshold))).toEqual([]);
  expect(severitiesOf(facts(threshold + 1))).toEqual([severity]);
});

test.each(Object.entries(WITHOUT_VALUE))("a finding has the severity of %s", (name, facts) => {
  expect(severitiesOf(facts)).toEqual([ruleOf(name).severity]);
});

test("each fault has the severity of its rule", () => {
  const severityOf = (name: string) =>
    RULES.findLast(({ expr }) => expr.includes(`fault="${name}"`))?.severity;
  expect(FAULT_NAMES.map((name) => [name, ...severitiesOf(withFault(name))])).toEqual(
    FAULT_NAMES.map((name) => [name, severityOf(name)]),
  );
});

test("only rules about Prometheus, rates, operations and expiry dates have no finding", () => {
  const others = RULES.filter(
    ({ name, expr }) => !(name in BY_VALUE || name in WITHOUT_VALUE || expr.includes('fault="')),
  );
  expect(others.map(({ name }) => name)).toEqual([
    "QuorumUnreachable",
    "TargetUnreachable",
    "SeveralActiveControllers",
    "CertificateExpiring",
    "BrokerTokenExpiring",
    "OperationStalled",
    "OperationPaused",
    "SlowCommits",
    "FrequentElections",
    "UncleanElections",
  ]);
});

test("a backup is overdue above the threshold of BackupOverdue", () => {
  const thresholdMs =
    Number(/ > (\d+) \* 3600 /.exec(ruleOf("BackupOverdue").expr)![1]) * 3_600_000;
  expect(severitiesOf({ backupAgeMs: thresholdMs })).toEqual([]);
  expect(severitiesOf({ backupAgeMs: thresholdMs + 1 })).toEqual(["warning"]);
});

test("a burst of records does not make a voter count as behind for 10 s", () => {
  expect(severitiesOf(withLag(50_000, 9999))).toEqual([]);
  expect(severitiesOf(withLag(50_000, 10_000))).toEqual(["warning"]);
});

test("a voter that lacks few records counts as behind after 30 s", () => {
  expect(severitiesOf(withLag(1, 29_999))).toEqual([]);
  expect(severitiesOf(withLag(1, 30_000))).toEqual(["warning"]);
});

test("a voter's lag is left out only if that voter has a fault of its own", () => {
  const isReported = (controllerId: number, name: string) =>
    judgeHealth({
      ...withLag(50_000),
      faults: [{ controllerId, name, detail: null }],
    }).findings.some(({ summary }) => summary === "Controller 2 is behind.");
  expect([
    isReported(2, "controller-empty"),
    isReported(1, "controller-empty"),
    isReported(2, "broker-stuck"),
  ]).toEqual([false, true, true]);
});

test("it is critical if some brokers are fenced and all the others are silent", () => {
  const brokers = [true, false].map((is_fenced, broker_id) => ({
    broker_id,
    is_fenced,
    is_silent: !is_fenced,
    is_in_controlled_shutdown: false,
  }));
  const { verdict, findings } = judgeHealth({ brokers });
  expect([verdict, ...findings.map(({ summary }) => summary)]).toEqual([
    "critical",
    "No broker is active.",
    "Broker 0 is fenced.",
  ]);
});

test("offline partitions get the advice to start brokers only if one is fenced", () => {
  const counts = { ...NO_PROBLEMS, offline_partitions: 1 };
  const advice = (is_fenced: boolean) =>
    judgeHealth({ ...withBrokers(3, { is_fenced }), counts }).findings[0]?.message;
  expect(advice(true)).toContain("to see which broker to start");
  expect(advice(false)).toContain(
    "Run `quorate why <topic>/<partition>` to see what a partition needs",
  );
});

test("the fenced brokers of a large cluster are one finding", () => {
  const { findings } = judgeHealth(withBrokers(2000, { is_fenced: true }));
  expect(findings.map(({ summary }) => summary)).toEqual(["2,000 brokers are fenced."]);
});
