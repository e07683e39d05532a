/** Describes a table of the performance page, and fills it with medians and ranges. */

import { table } from "../../tools/reference/markdown.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import {
  median,
  type Sample,
  type SideName,
  UNDER_MINIFLARE,
  WITH_BRIDGES,
} from "../harness/sample.ts";

export interface PageTable {
  /** The case of its samples. It also names the table's marker on the page. */
  readonly case: string;
  /** The first cell. */
  readonly heading: string;
  readonly columns: readonly Column[];
  readonly rows: readonly PageRow[];
}

export interface Column {
  readonly title: string;
  readonly side: SideName;
}

/** The values of a metric in one column, one for each round. */
export type ValuesOf = (metric: string) => readonly number[];

export interface PageRow {
  readonly label: string;
  /** By default the label. A function computes the values from those of several metrics. */
  readonly metric?: string | ((valuesOf: ValuesOf) => readonly number[]);
  readonly unit: Unit;
  /** One value is enough: it sums up the run, or the page says why it is measured only once. */
  readonly isSingle?: boolean;
  /** The side for which this row has no meaning. */
  readonly without?: SideName;
}

export interface Unit {
  /** Follows the median. */
  readonly symbol: string;
  text(value: number): string;
}

export const SELF_HOSTED: Column = { side: "quorate", title: "Self-hosted Quorate" };
export const MINIFLARE: Column = { side: UNDER_MINIFLARE, title: "Quorate under Miniflare" };
export const BRIDGES: Column = {
  side: WITH_BRIDGES,
  title: "Quorate under Miniflare, behind bridges",
};
export const APACHE: Column = { side: "apache", title: `Apache Kafka ${NEWEST_VERSION}` };

const whole = (value: number): string => Math.round(value).toLocaleString("en");
const rounded = (value: number): string =>
  value >= 9.95 ? whole(value) : value.toFixed(value < 0.995 ? 2 : 1);

export const NUMBER: Unit = { symbol: "", text: whole };
export const MEGABYTES: Unit = { symbol: " MB", text: whole };
export const MILLISECONDS: Unit = { symbol: " ms", text: rounded };
/** For samples in milliseconds. */
export const SECONDS: Unit = { symbol: " s", text: (ms) => rounded(ms / 1000) };

const MIN_ROUNDS = 3;

function valuesIn(spec: PageTable, samples: readonly Sample[], row: PageRow, column: Column) {
  const own = samples.filter((one) => one.case === spec.case && one.side === column.side);
  const valuesOf: ValuesOf = (name) =>
    own.filter((one) => one.metric === name).map(({ value }) => value);
  const { metric = row.label } = row;
  // JSON stores NaN as null.
  return (typeof metric === "string" ? valuesOf(metric) : metric(valuesOf)).filter(Number.isFinite);
}

function cellOf(values: readonly number[], { symbol, text }: Unit): string {
  if (values.length === 0) return "–";
  const figure = text(median(values)) + symbol;
  if (values.length === 1) return figure;
  return `${figure} (${text(Math.min(...values))}–${text(Math.max(...values))})`;
}

/** The table as Markdown. Each cell has the median, followed by the lowest and highest value. */
export function pageTableText(spec: PageTable, samples: readonly Sample[]): string {
  const { heading, columns, rows } = spec;
  return table(
    [heading, ...columns.map(({ title }) => title)],
    rows.map((row) => [
      row.label,
      ...columns.map((column) => cellOf(valuesIn(spec, samples, row, column), row.unit)),
    ]),
  );
}

/** Describes each column that has too few rounds to be published, with its first such row. */
export function gapsOf(spec: PageTable, samples: readonly Sample[]): string[] {
  return spec.columns.flatMap((column) => {
    for (const row of spec.rows.filter(({ without }) => without !== column.side)) {
      const needed = row.isSingle ? 1 : MIN_ROUNDS;
      const { length } = valuesIn(spec, samples, row, column);
      if (length < needed)
        return `${spec.case} has ${length} of ${needed} rounds for "${row.label}" in the column "${column.title}".`;
    }
    return [];
  });
}
