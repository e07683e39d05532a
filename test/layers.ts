/** The layers of tests. Each is a folder of test/, named after what its tests need, and a Vitest project. */

export const LAYERS = [
  "unit",
  "sim",
  "process",
  "system",
  "kafka",
  "browser",
  "docs",
  "production",
  "containers",
] as const;

export type Layer = (typeof LAYERS)[number];

/** The layers that need only Node and the packages. */
const DEFAULT_LAYERS: readonly Layer[] = ["unit", "sim", "process"];

/** Whether this run includes the files named `*.long.test.ts`. Only such a run uses more than one Kafka release. */
export function isLongRun(): boolean {
  return process.env.QUORATE_LONG_TESTS === "1";
}

/** Whether this run leaves out the files that have passed in earlier runs with `--resume`. */
export function isResumedRun(): boolean {
  return process.env.QUORATE_RESUME_TESTS === "1";
}

/** What the arguments of `npm test` select. Arguments other than layers, `--long` and `--resume` are Vitest's. */
export function selectTests(args: readonly string[]) {
  const isLayer = (arg: string): boolean => LAYERS.some((layer) => layer === arg);
  const named = args.filter(isLayer);
  const others = args.filter((arg) => !isLayer(arg) && arg !== "--long" && arg !== "--resume");
  const hasPath = others.some((arg) => /^(\.\/)?test(\/|$)/.test(arg));
  const layers = named.length > 0 || hasPath ? named : DEFAULT_LAYERS;
  return {
    vitestArgs: [...layers.map((layer) => `--project=${layer}`), ...others],
    isLong: args.some((arg) => arg === "--long" || arg.includes(".long")),
    isResumed: args.includes("--resume"),
  };
}
