/** Turns several runs into the tables of the performance page, if they are comparable. */

import { withParagraphAfter } from "../../../tools/reference/markdown.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import type { Run } from "../json.ts";
import { gapsOf, pageTableText } from "../page-table.ts";
import { PAGE_TABLES } from "./tables.ts";

/** The name of the paragraph that states the build and the machines. */
export const ORIGIN = "build and machine";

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
 * Throws if the runs differ in their build, or if one has measured another release of Apache
 * than the columns name.
 */
export function resultsOf(runs: readonly RunFile[]): Results {
  requireComparable(runs);
  const newestFirst = runs.toSorted((a, b) => b.startedAt.localeCompare(a.startedAt));
  const sources: Source[] = [];
  const tables: [string, string][] = [];
  const objections: string[] = [];
  for (const spec of PAGE_TABLES) {
    const run = newestFirst.find(({ samples }) => samples.some((one) => one.case === spec.case));
    if (run === undefined) {
      objections.push(`No file has results of ${spec.case}.`);
      continue;
    }
    sources.push({ heading: spec.heading, run });
    tables.push([spec.case, pageTableText(spec, run.samples)]);
    objections.push(...gapsOf(spec, run.samples).map((gap) => `${run.path}: ${gap}`));
  }
  const used = new Set(sources.map(({ run }) => run));
  const [first] = used;
  if (first === undefined) throw new Error("No file has results for the performance page.");
  for (const { path, isFullSize } of used)
    if (!isFullSize) objections.push(`${path} is from a run of another size than the page states.`);
  if (!/^[\da-f]+$/.test(first.build))
    objections.push(
      `The build ${first.build} is not a commit. Commit your changes, and measure again.`,
    );
  return { paragraphs: new Map([[ORIGIN, originOf(sources, first.build)], ...tables]), objections };
}

/** The run that fills the table with this heading. */
interface Source {
  readonly heading: string;
  readonly run: RunFile;
}

/** Systems are compared only within a table, so each table can come from another machine. */
function originOf(sources: readonly Source[], build: string): string {
  const start = `The tables were measured ${daysOf(sources.map(({ run }) => run))} with build ${build}`;
  const machines = [...Map.groupBy(sources, ({ run }) => machineOf(run))];
  if (machines.length === 1) return `${start}, on ${machines[0]![0]}.`;
  const items = machines.map(([machine, tables]) => {
    const headings = new Intl.ListFormat("en-GB").format(tables.map((one) => `*${one.heading}*`));
    return `- ${machine}: ${headings}`;
  });
  return [
    `${start}. They come from these machines, so compare figures only within a table:`,
    ...items,
  ].join("\n");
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
  if (new Set(runs.map(({ build }) => build)).size > 1) {
    const lines = runs.map(({ path, build }) => `\n  ${path}: ${build}`);
    throw new Error(`Cannot compare figures from different builds:${lines.join("")}`);
  }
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
