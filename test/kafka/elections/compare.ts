/**
 * Compares Quorate's `partitionChange` with Apache's PartitionChangeBuilder in every case of the
 * given states.
 */

import { apacheRecords, type Question } from "./apache-builder.ts";
import { changesOf } from "./changes.ts";
import { casesOf, diskStatesOf, quorateRecord } from "./disks.ts";
import { differingParts, EXPLAINED, PROMISES } from "./explained.ts";
import { type Comparison, comparisonOf } from "./outcomes.ts";
import { isTypical, statesOf } from "./states.ts";

export interface Scope {
  readonly replicas: number;
  /** The most replicas that a new reassignment gives the partition. */
  readonly maxReplicas: number;
  readonly states: "all" | "typical";
}

export interface Report {
  /** The number of cases by trigger. */
  readonly cases: Map<string, number>;
  /** The number of cases by the name of an explained difference. */
  readonly explained: Map<string, number>;
  /**
   * The first case, as JSON, for each broken promise and each part with an unexplained difference.
   */
  readonly failures: Map<string, string>;
}

const PROMISE_LIST = Object.entries(PROMISES);

/** `version` is the release of Kafka. */
export async function compareElections(version: string, scopes: readonly Scope[]): Promise<Report> {
  const report: Report = { cases: new Map(), explained: new Map(), failures: new Map() };
  // Apache knows nothing of disks, so one record of it serves many cases.
  for await (const [{ changes, ...state }, records] of apacheRecords(
    version,
    questionsOf(scopes),
  )) {
    const diskStates = [...diskStatesOf(state)];
    for (const [index, change] of changes.entries()) {
      const cases = diskStates.flatMap((diskState) => casesOf(diskState, change));
      count(report.cases, change.trigger, cases.length);
      for (const one of cases)
        judge(report, comparisonOf(one, records[index] ?? null, quorateRecord(one)));
    }
  }
  return report;
}

function* questionsOf(scopes: readonly Scope[]): Generator<Question> {
  for (const { replicas, maxReplicas, states } of scopes) {
    for (const state of statesOf(replicas)) {
      if (states === "all" || isTypical(state))
        yield { ...state, changes: changesOf(state, maxReplicas) };
    }
  }
}

function judge(report: Report, one: Comparison): void {
  for (const [promise, holds] of PROMISE_LIST) if (!holds(one)) fail(report, promise, one);
  for (const part of differingParts(one)) {
    const explained = EXPLAINED.find((each) => each.part === part && each.matches(one));
    if (explained === undefined) fail(report, `unexplained ${part}`, one);
    else count(report.explained, explained.name, 1);
  }
}

function fail({ failures }: Report, name: string, one: Comparison): void {
  if (!failures.has(name)) failures.set(name, JSON.stringify(one));
}

function count(counts: Map<string, number>, name: string, added: number): void {
  counts.set(name, (counts.get(name) ?? 0) + added);
}
