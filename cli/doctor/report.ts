// Runs the checks on collected facts, and formats their results.

import {
  checkHeartbeats,
  checkIsolates,
  checkListeners,
  checkLocations,
  checkQuorum,
} from "./availability-checks.ts";
import { checkPowerFailure } from "./durability-checks.ts";
import { type Diagnostics, type Facts, type MeasuredFacts, Missing } from "./facts.ts";
import { type Finding, notChecked, type Outcome } from "./outcome.ts";
import { checkPartitions, checkRacks } from "./partition-checks.ts";
import {
  checkAccess,
  checkBackup,
  checkBrokerTokens,
  checkCertificates,
  checkHistory,
  checkProperties,
  checkProtection,
} from "./protection-checks.ts";
import { checkRelease } from "./release-check.ts";
import { checkClocks, checkFlush, checkRoundTrips } from "./timing-checks.ts";

const CHECKS = {
  quorum: checkQuorum,
  locations: measured(checkLocations),
  isolates: measured(checkIsolates),
  "round-trips": measured(checkRoundTrips),
  flush: measured(checkFlush),
  clocks: measured(checkClocks),
  certificates: measured(checkCertificates),
  "broker-tokens": checkBrokerTokens,
  backup: measured(checkBackup),
  history: measured(checkHistory),
  properties: measured(checkProperties),
  access: measured(checkAccess),
  protection: checkProtection,
  listeners: checkListeners,
  heartbeats: checkHeartbeats,
  partitions: checkPartitions,
  racks: checkRacks,
  "power-failure": checkPowerFailure,
  release: checkRelease,
};

export type CheckName = keyof typeof CHECKS;
export const CHECK_NAMES = Object.keys(CHECKS) as CheckName[];

/** `quorate status` uses 2 and 3 with the same meanings. */
export const EXIT_STATUS = { ok: 0, warning: 2, critical: 3, unknown: 4 } as const;
const WORST_FIRST = ["critical", "warning", "unknown"] as const;

const HOST_TEXTS: Readonly<Record<Diagnostics["host"], string>> = {
  cloudflare: "on Cloudflare",
  emulator: "in an emulator of Cloudflare",
  start: "under `quorate start`",
  machines: "under `quorate controller`",
};

interface CheckResult {
  readonly name: CheckName;
  readonly status: Report["status"] | "skipped";
  readonly observed: string;
  readonly findings: readonly Finding[];
}

/** The output of `--json`. */
export interface Report {
  readonly cluster_id: string;
  /** The worst of all checks. */
  readonly status: keyof typeof EXIT_STATUS;
  readonly checks: readonly CheckResult[];
  readonly diagnostics: Diagnostics | null;
}

function measured(check: (facts: MeasuredFacts) => Outcome): (facts: Facts) => Outcome {
  return ({ diagnostics, ...facts }) =>
    diagnostics instanceof Missing
      ? notChecked(diagnostics.reason)
      : check({ ...facts, diagnostics });
}

export function reportOf(facts: Facts, skipped: readonly CheckName[] = []): Report {
  const checks = CHECK_NAMES.map((name): CheckResult => {
    if (skipped.includes(name))
      return { name, status: "skipped", observed: "by --skip", findings: [] };
    const { observed, findings, isInapplicable } = CHECKS[name](facts);
    return { name, status: isInapplicable ? "skipped" : worstOf(findings), observed, findings };
  });
  return {
    cluster_id: facts.clusterId,
    status: worstOf(checks.flatMap(({ findings }) => findings)),
    checks,
    diagnostics: facts.diagnostics instanceof Missing ? null : facts.diagnostics,
  };
}

function worstOf(findings: readonly Finding[]): Report["status"] {
  return WORST_FIRST.find((worst) => findings.some(({ status }) => status === worst)) ?? "ok";
}

/** One line for each check, with its findings below it, and the number of checks by status. */
export function reportLines({ cluster_id, checks, diagnostics }: Report): string[] {
  const lines = checks.flatMap(({ name, status, observed, findings }) => [
    `${status.padEnd(10)}${name.padEnd(14)}${observed}`.trimEnd(),
    ...findings.map(
      (one) =>
        `${" ".repeat(10)}- ${one.status === "unknown" ? "Not checked. " : ""}${one.message}`,
    ),
  ]);
  const counts = [...WORST_FIRST, "ok", "skipped"].flatMap((status) => {
    const { length } = checks.filter((check) => check.status === status);
    return length === 0 ? [] : `${length} ${status}`;
  });
  const host = diagnostics === null ? "" : ` ${HOST_TEXTS[diagnostics.host]}`;
  return [`Cluster ${cluster_id}${host}`, "", ...lines, "", counts.join(", ")];
}
