/** The numbered steps of the recovery page, as the reader with one of its cases follows them. */

import { expect } from "vitest";
import { type Step, stepsOf } from "./guide-shell.ts";

export const RECOVERY_PAGE = "docs/operating/recovery.md";

/** The letters that the page gives to its cases. */
const CASES = {
  cloudflare: "A",
  machines: "B",
  containers: "C",
  service: "D",
  npmStart: "E",
} as const;

export type RecoveryCase = keyof typeof CASES;

export interface RecoveryOptions {
  readonly replacements?: Parameters<typeof stepsOf>[1];
  /** Output that the page does not show because it differs between the cases, by step. */
  readonly outputs?: Readonly<Record<number, string>>;
}

/** The commands of some steps, without the parts for the other cases. */
export function recoverySteps(
  name: RecoveryCase,
  numbers: readonly number[],
  { replacements, outputs = {} }: RecoveryOptions = {},
): Step[] {
  const all = stepsOf(RECOVERY_PAGE, replacements);
  return numbers.flatMap((number) => {
    const steps = all.filter(
      ({ section, subsection }) =>
        section.startsWith(`${number}. `) &&
        (subsection === undefined || subsection.startsWith(`${number}${CASES[name]}. `)),
    );
    expect(steps, `step ${number} of the case ${name}`).not.toEqual([]);
    const output = outputs[number];
    return output === undefined
      ? steps
      : steps.map((step) => ({ ...step, further: [...(step.further ?? []), output] }));
  });
}
