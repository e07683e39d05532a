/**
 * The layers of tests. Each is a folder of test/, named after what its tests need, and a Vitest
 * project.
 */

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

/** The layers that need only Node. */
const NODE_LAYERS: readonly Layer[] = ["unit", "sim", "process"];

/**
 * The quick tests, which plain `npm test` runs: those files of the layers `unit`, `sim` and
 * `process` that together take a minute on two cores. They run as the Vitest project `quick`,
 * without the global setup of their layer.
 */
export const QUICK_TESTS = [
  // The other folders of test/unit mostly start whole clusters.
  "test/unit/*.test.ts",
  "test/unit/base/**/*.test.ts",
  "test/unit/protocol/**/*.test.ts",
  "test/unit/raft/**/*.test.ts",
  "test/unit/regress/**/*.test.ts",
  "test/unit/state/**/*.test.ts",
  "test/unit/transport/**/*.test.ts",
  "test/unit/workers/**/*.test.ts",
  // The whole HTTP API.
  "test/unit/client/every-method.test.ts",
  // The rules by which a broker acknowledges messages.
  "test/unit/client/replicas.test.ts",
  // Request bodies, which must mean what they say.
  "test/unit/gateway/routing/request-bodies.test.ts",
  // How the gateway handles secrets.
  "test/unit/gateway/auth/secrets.test.ts",
  // The permissions of files with secrets.
  "test/unit/cli/secret-files.test.ts",
  // The search for the leader, with imitated controllers.
  "test/unit/gateway/quorum/leader-client.test.ts",
  // Some seeds, and the source text that the planted bugs quote.
  "test/sim/runs/few-seeds.test.ts",
  "test/sim/mutant/every-mutant.test.ts",
  // The README under Miniflare, with a failover.
  "test/process/readme/requests.test.ts",
  // Three brokers of examples/broker under Miniflare, with a crash.
  "test/process/client/example.test.ts",
];

/** The tests of test/bench are beside their code. Their names say which layer they belong to. */
const BENCH_TESTS: Partial<Record<Layer, string>> = {
  unit: "test/bench/**/!(*.system|*.kafka|*.system.long|*.kafka.long).test.ts",
  system: "test/bench/**/*.system?(.long).test.ts",
  kafka: "test/bench/**/*.kafka?(.long).test.ts",
};

/** What the arguments of `npm test` select. */
export interface Selection {
  readonly projects: readonly (Layer | "quick")[];
  readonly isLong: boolean;
  readonly skipsQuick: boolean;
  readonly vitestArgs: readonly string[];
}

/** Arguments other than layers, `--long` and `--skip-quick` are Vitest's. */
export function selectTests(args: readonly string[]): Selection {
  const layers = LAYERS.filter((layer) => args.includes(layer));
  const own: readonly string[] = [...LAYERS, "--long", "--skip-quick"];
  const vitestArgs = args.filter((arg) => !own.includes(arg));
  const hasPath = vitestArgs.some((arg) => /^(\.\/)?test(\/|$)/.test(arg));
  const isLong = args.some((arg) => arg === "--long" || arg.includes(".long"));
  // A filter would silently miss the matching tests that are not quick.
  const isFiltered = vitestArgs.some((arg) => !arg.startsWith("-") || arg.startsWith("--changed"));
  const withoutPath = isLong || isFiltered ? NODE_LAYERS : (["quick"] as const);
  return {
    projects: layers.length > 0 ? layers : hasPath ? LAYERS : withoutPath,
    isLong,
    skipsQuick: args.includes("--skip-quick"),
    vitestArgs,
  };
}

/** The selection that test/main.ts or vitest.config.ts has made for this run. */
export function currentSelection(): Selection {
  const json = process.env.QUORATE_TEST_SELECTION;
  return json === undefined ? selectTests([]) : JSON.parse(json);
}

/** The glob patterns of the files that a project runs, relative to the root. */
export function filesOf(project: Layer | "quick", { isLong, skipsQuick }: Selection) {
  const exclude = [
    ...(isLong ? [] : ["test/**/*.long.test.ts"]),
    ...(skipsQuick ? QUICK_TESTS : []),
  ];
  if (project === "quick") return { include: QUICK_TESTS, exclude };
  const bench = BENCH_TESTS[project];
  return { include: [`test/${project}/**/*.test.ts`, ...(bench ? [bench] : [])], exclude };
}

/**
 * Whether this run includes the files named `*.long.test.ts`. Only such a run uses more than one
 * Kafka release.
 */
export function isLongRun(): boolean {
  return currentSelection().isLong;
}
