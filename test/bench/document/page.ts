/** Turns several runs into the tables of the performance page, if they are comparable. */

import { withParagraphAfter } from "../../../tools/reference/markdown.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import type { Run } from "../json.ts";
import { gapsOf, type PageTable, pageTableText } from "../page-table.ts";
import { PAGE_TABLES } from "./tables.ts";

/** The name of the paragraph that states the build and the machine. */
export const ORIGIN = "build and machine";

/** Tables that come from one build, and the paragraph that says which. */
export interface Section {
  readonly tables: readonly PageTable[];
  /** The name of that paragraph. */
  readonly origin: string;
  /** Its words before "measured". */
  readonly subject: string;
}

const MAIN_SECTION: Section = {
  tables: PAGE_TABLES,
  origin: ORIGIN,
  subject: "Unless a table names its own build, it was",
};

export type RunFile = Pick<
  Run,
  "startedAt" | "build" | "machine" | "apacheVersion" | "isFullSize" | "samples"
> & { readonly path: string };

export interface Results {
  /** The Markdown of `ORIGIN`, and of the table of each case. */
  readonly paragraphs: ReadonlyMap<string, string>;
  /** The reasons not to publish them. */
  readonly objections: readonly string[];
}

/**
 * Each table comes from the newest run that has its case, so that all its columns are from the same
 * run. A missing table is an objection, because the page would keep the figures of an older build.
 *
 * Throws if the runs differ in their build or machine, or if one has measured another release of
 * Apache than the columns name.
 */
export function resultsOf(runs: readonly RunFile[], section: Section = MAIN_SECTION): Results {
  requireComparable(runs);
  const newestFirst = runs.toSorted((a, b) => b.startedAt.localeCompare(a.startedAt));
  const used = new Set<RunFile>();
  const tables: [string, string][] = [];
  const objections: string[] = [];
  for (const spec of section.tables) {
    const run = newestFirst.find(({ samples }) => samples.some((one) => one.case === spec.case));
    if (run === undefined) {
      objections.push(`No file has results of ${spec.case}.`);
      continue;
    }
    used.add(run);
    tables.push([spec.case, pageTableText(spec, run.samples)]);
    objections.push(...gapsOf(spec, run.samples).map((gap) => `${run.path}: ${gap}`));
  }
  const [first] = used;
  if (first === undefined) throw new Error("No file has results for the performance page.");
  for (const { path, isFullSize } of used)
    if (!isFullSize) objections.push(`${path} is from a run of another size than the page states.`);
  if (!/^[\da-f]+$/.test(first.build))
    objections.push(
      `The build ${first.build} is not a commit. Commit your changes, and measure again.`,
    );
  const origin = `${section.subject} measured ${daysOf([...used])} with build ${first.build}, on ${machineOf(first)}.`;
  return { paragraphs: new Map([[section.origin, origin], ...tables]), objections };
}

/** The comment that precedes a generated paragraph of the page. */
export function markerOf(name: string): string {
  return `<!-- The benchmark command \`document\` writes the next paragraph: ${name} -->`;
}

/** Writes each paragraph below its marker. */
export function withResults(page: string, { paragraphs }: Results): string {
  let result = page;
  for (const [name, text] of paragraphs) result = withParagraphAfter(result, markerOf(name), text);
  return result;
}

function requireComparable(runs: readonly RunFile[]): void {
  const requireSame = (what: string, describe: (run: RunFile) => string): void => {
    if (new Set(runs.map(describe)).size <= 1) return;
    const lines = runs.map((run) => `\n  ${run.path}: ${describe(run)}`);
    throw new Error(`Cannot compare figures from different ${what}:${lines.join("")}`);
  };
  requireSame("builds", ({ build }) => build);
  requireSame("machines", machineOf);
  const other = runs.find(({ apacheVersion }) => apacheVersion !== NEWEST_VERSION);
  if (other !== undefined)
    throw new Error(`${other.path} was not measured against Apache Kafka ${NEWEST_VERSION}.`);
}

function machineOf({ machine: { cpu, cores, memoryGib, kernel, node } }: RunFile): string {
  return `${cores} cores (${cpu}) with ${memoryGib} GiB of memory, Linux ${kernel} and Node ${node}`;
}

function daysOf(runs: readonly RunFile[]): string {
  const days = runs.map(({ startedAt }) => startedAt.slice(0, 10)).sort();
  return days[0] === days.at(-1) ? `on ${days[0]}` : `from ${days[0]} to ${days.at(-1)}`;
}
