/**
 * The model of the configs of one topic: they are read together and set or reset together, and a
 * change may be conditional on the values that its client has read (If-Match).
 */

import { type CheckResult, checkLinearizable, DEFAULT_BUDGET } from "./checker.ts";
import type { Model, Operation } from "./history.ts";
import { renderDeadEnd } from "./timeline.ts";

/** The value of each config; null or a missing key is the default. */
export type ConfigValues = Readonly<Record<string, string | null>>;

export type ConfigInput =
  | { readonly kind: "read"; readonly topic: string }
  | {
      readonly kind: "alter";
      readonly topic: string;
      /** Null resets. */
      readonly changes: ConfigValues;
      /** The values that the change requires; null for an unconditional change. */
      readonly expected: ConfigValues | null;
    };

export type ConfigOutput =
  | { readonly kind: "values"; readonly values: ConfigValues }
  | { readonly kind: "altered" }
  /**
   * The values were not the expected ones; `values` are the actual ones, null when the response
   * does not contain them.
   */
  | { readonly kind: "stale"; readonly values: ConfigValues | null };

export type ConfigOperation = Operation<ConfigInput, ConfigOutput>;

/** A new topic has defaults only. */
export const CONFIGS: Model<ConfigValues, ConfigInput, ConfigOutput> = {
  initial: {},
  step(state, input, output) {
    if (input.kind === "read") {
      if (output === null) return [state];
      return output.kind === "values" && isSame(output.values, state) ? [state] : [];
    }
    const isStale = input.expected !== null && !isSame(input.expected, state);
    if (output?.kind === "stale") {
      return isStale && (output.values === null || isSame(output.values, state)) ? [state] : [];
    }
    if (output === null) return [isStale ? state : { ...state, ...input.changes }];
    return output.kind === "altered" && !isStale ? [{ ...state, ...input.changes }] : [];
  },
  key: formatConfigs,
  isObservation: (_, { kind }) => kind === "values" || kind === "stale",
};

/** Describes the topics whose config history is not linearizable. */
export function checkConfigHistory(
  operations: readonly ConfigOperation[],
  budget: number = DEFAULT_BUDGET,
): string[] {
  return [...Map.groupBy(operations, ({ input }) => input.topic)].flatMap(([topic, ofTopic]) => {
    const result = checkLinearizable(CONFIGS, ofTopic, budget);
    return result.verdict === "linearizable" ? [] : [explain(topic, result)];
  });
}

function explain(
  topic: string,
  {
    verdict,
    deadEnd,
  }: Exclude<CheckResult<ConfigValues, ConfigInput, ConfigOutput>, { order: unknown }>,
): string {
  const { prefix, state, blocked } = deadEnd;
  const fitting = `${prefix.length} operations fit an order, which leaves ${formatConfigs(state)}`;
  const headline = `The configs of ${topic} are ${verdict}: ${fitting}, and none of ${blocked.length} can be the next`;
  return [headline, renderDeadEnd(deadEnd, [], operationInWords)].join("\n");
}

/** Equal configs give equal texts. */
export function formatConfigs(values: ConfigValues): string {
  const set = Object.entries(values).filter(([, value]) => value !== null);
  const sorted = set.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${sorted.map(([name, value]) => `${name}=${value}`).join(" ")}}`;
}

function isSame(a: ConfigValues, b: ConfigValues): boolean {
  return formatConfigs(a) === formatConfigs(b);
}

function operationInWords({ input, output }: ConfigOperation): string {
  const asked = input.kind === "read" ? "read" : alterationInWords(input);
  return `${asked} -> ${output === null ? "unknown" : outputInWords(output)}`;
}

function alterationInWords({ changes, expected }: ConfigInput & { kind: "alter" }): string {
  const words = Object.entries(changes).map(([name, value]) => `${name}=${value ?? "default"}`);
  const condition = expected === null ? "" : ` if ${formatConfigs(expected)}`;
  return `set ${words.join(" ")}${condition}`;
}

function outputInWords(output: ConfigOutput): string {
  if (output.kind === "values") return formatConfigs(output.values);
  if (output.kind === "altered" || output.values === null) return output.kind;
  return `stale, is ${formatConfigs(output.values)}`;
}
