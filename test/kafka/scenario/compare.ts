/** Compares two runs of the scenario, step by step and line by line. */

import type { NormalStep } from "./normal-form.ts";

/** The lines of a step that only one of the runs has. */
export interface Difference {
  readonly title: string;
  readonly apache: readonly string[];
  readonly quorate: readonly string[];
}

/** An intended difference: its step, its lines, and its row in the documentation. */
export interface Explanation {
  /** The first column of its row in docs/reference/kafka-differences.md. */
  readonly row: string;
  readonly step: RegExp;
  /** Pattern and replacement that turn Apache's line into that of Quorate. */
  readonly rewrite?: readonly [RegExp, string];
  /** Lines that only Apache's run has. */
  readonly apache?: RegExp;
  /** Lines that only Quorate's run has. */
  readonly quorate?: RegExp;
  /** Whether it occurs depends on the timing of Apache's controllers. */
  readonly isOptional?: boolean;
}

/** The steps whose lines differ. Throws when the runs have different steps. */
export function differencesOf(
  apache: readonly NormalStep[],
  quorate: readonly NormalStep[],
): Difference[] {
  const titles = (steps: readonly NormalStep[]): string =>
    steps.map(({ title }) => title).join("\n");
  if (titles(apache) !== titles(quorate)) throw new Error("the runs have different steps");
  return apache.flatMap(({ title, lines }, index) => {
    const others = quorate[index]?.lines ?? [];
    const common = commonLines(lines, others);
    const difference = { title, apache: without(lines, common), quorate: without(others, common) };
    return difference.apache.length + difference.quorate.length === 0 ? [] : [difference];
  });
}

/** The differences without an explanation, and the unused explanations. */
export function unexplained(
  differences: readonly Difference[],
  explanations: readonly Explanation[],
): { readonly differences: Difference[]; readonly stale: Explanation[] } {
  const used = new Set<Explanation>();
  const left = differences
    .map((difference) => {
      const here = explanations.filter(({ step }) => step.test(difference.title));
      return leftOver(rewritten(difference, here, used), here, used);
    })
    .filter(({ apache, quorate }) => apache.length + quorate.length > 0);
  const stale = explanations.filter((each) => !used.has(each) && each.isOptional !== true);
  return { differences: left, stale };
}

/** Removes pairs of lines that a rewrite makes equal. */
function rewritten(
  { title, apache, quorate }: Difference,
  explanations: readonly Explanation[],
  used: Set<Explanation>,
): Difference {
  const ours = [...quorate];
  const theirs = apache.filter((line) => {
    for (const each of explanations) {
      if (each.rewrite === undefined || !each.rewrite[0].test(line)) continue;
      const position = ours.indexOf(line.replace(...each.rewrite));
      if (position === -1) continue;
      ours.splice(position, 1);
      used.add(each);
      return false;
    }
    return true;
  });
  return { title, apache: theirs, quorate: ours };
}

/** Removes lines that an explanation allows on one side. */
function leftOver(
  { title, apache, quorate }: Difference,
  explanations: readonly Explanation[],
  used: Set<Explanation>,
): Difference {
  const unexplainedOf = (lines: readonly string[], side: "apache" | "quorate"): string[] =>
    lines.filter((line) => {
      const found = explanations.find((each) => each[side]?.test(line));
      if (found !== undefined) used.add(found);
      return found === undefined;
    });
  return {
    title,
    apache: unexplainedOf(apache, "apache"),
    quorate: unexplainedOf(quorate, "quorate"),
  };
}

/** The longest common subsequence. */
function commonLines(a: readonly string[], b: readonly string[]): string[] {
  const lengths = Array.from({ length: a.length + 1 }, () => new Uint32Array(b.length + 1));
  const at = (i: number, j: number): number => lengths[i]?.[j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      const row = lengths[i];
      if (row === undefined) continue;
      row[j] = a[i] === b[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  const common: string[] = [];
  for (let i = 0, j = 0; i < a.length && j < b.length;) {
    if (a[i] === b[j]) {
      common.push(a[i] as string);
      i++;
      j++;
    } else if (at(i + 1, j) >= at(i, j + 1)) i++;
    else j++;
  }
  return common;
}

function without(lines: readonly string[], common: readonly string[]): string[] {
  let next = 0;
  return lines.filter((line) => {
    if (line !== common[next]) return true;
    next++;
    return false;
  });
}
