/**
 * Normalizes a run, so that equal runs are equal texts: the output of each step and the records
 * that it caused.
 */

import type { LoggedRecord } from "./metadata-log.ts";
import { RecordForm, type RecordLine } from "./record-form.ts";
import type { Step } from "./scenario.ts";
import { type RunFacts, Symbols } from "./symbols.ts";
import { textLines } from "./text-form.ts";

/** The recorded data of a run. */
export interface Run extends RunFacts {
  readonly steps: readonly Step[];
}

/** A step as lines that can be compared. */
export interface NormalStep {
  readonly title: string;
  readonly lines: readonly string[];
}

/** Assigns the records to the steps, and normalizes records and output. */
export function normalSteps(run: Run): NormalStep[] {
  const symbols = new Symbols(run);
  const form = new RecordForm(symbols);
  let start = 0;
  return run.steps.map((step) => {
    const logged = recordLines(run.records.slice(start, step.endRecord), form, step.anyOrder);
    start = step.endRecord;
    const ended = step.script === null ? [] : [`exit ${step.exitCode}`];
    const out = textLines(step.stdout, step, symbols).map((line) => `out ${line}`);
    const err = textLines(step.stderr, step, symbols).map((line) => `err ${line}`);
    const title = `[${step.chapter}] ${step.title}`;
    return { title, lines: [...ended, ...out, ...err, ...logged.map((line) => `log ${line}`)] };
  });
}

function recordLines(
  records: readonly LoggedRecord[],
  form: RecordForm,
  anyOrder: boolean,
): string[] {
  // NoOpRecords are compared for the whole run.
  const lines = records.filter(({ type }) => type !== "noOp").map((record) => form.line(record));
  return (anyOrder ? lines.sort(byKey) : lines).map(({ text }) => text);
}

function byKey(a: RecordLine, b: RecordLine): number {
  return a.key < b.key ? -1 : a.key > b.key ? 1 : 0;
}
