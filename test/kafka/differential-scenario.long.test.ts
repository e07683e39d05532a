/**
 * Runs one scenario of the stock tools with the same brokers of three releases: on three Apache
 * controllers, and on three of Quorate. Output, exit codes, the metadata log and the final state
 * must be the same, except for explained differences. A third run has such a small work budget that
 * every decision is interrupted, including the removals of brokers.
 */
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { ToolSession } from "../harness/kafka/tool-session.ts";
import { commandWithWorkBudget } from "../harness/work-budget.ts";
import { BROKER_IDS, type BrokerId, type BrokerPorts } from "./scenario/brokers.ts";
import { differencesOf, unexplained } from "./scenario/compare.ts";
import {
  type Controllers,
  startApacheControllers,
  startQuorateControllers,
} from "./scenario/controllers.ts";
import { dumpedRecords } from "./scenario/dump.ts";
import { EXPLAINED } from "./scenario/explained.ts";
import { normalSteps, type Run } from "./scenario/normal-form.ts";
import { play } from "./scenario/play.ts";
import { Scenario, type Script, type Step } from "./scenario/scenario.ts";
import { bothWays } from "./scenario/separate-jvm.ts";

const PLAY_TIMEOUT_MS = 2_700_000;
/** Enough for about one partition in each event. */
const SMALL_BUDGET_UNITS = 2;
const CONTROL_TYPES = new Set(["leaderChange", "kraftVersion", "kraftVoters"]);

const folder = makeTestFolder("scenario");
let tools: ToolSession;
let apache: Run;
let quorate: Run;
let interrupted: Run;
let causeOffsets: ReadonlySet<number>;
let ways: Awaited<ReturnType<typeof bothWays>>;

/** Runs the whole scenario; `look` inspects the cluster before it is stopped. */
async function playOn(
  controllers: Controllers,
  ports: Readonly<Record<BrokerId, BrokerPorts>>,
  look: (scenario: Scenario) => Promise<void>,
): Promise<Run> {
  const home = mkdtempSync(join(folder.path, `${controllers.name}-`));
  const scenario = await Scenario.create(controllers, ports, home, tools);
  try {
    await scenario.startBrokers();
    await play(scenario);
    await look(scenario);
    const { clusterId, addresses } = controllers;
    const { steps, log } = scenario;
    return { clusterId, addresses, folder: scenario.folder, steps, records: log.records };
  } finally {
    await scenario.close();
  }
}

async function portsOfBrokers(): Promise<Record<BrokerId, BrokerPorts>> {
  const [p11, s11, p12, s12, p13, s13] = (await freePorts(6)) as [
    number,
    number,
    number,
    number,
    number,
    number,
  ];
  return {
    11: { plain: p11, sasl: s11 },
    12: { plain: p12, sasl: s12 },
    13: { plain: p13, sasl: s13 },
  };
}

beforeAll(async () => {
  tools = await ToolSession.start();
  const ports = await portsOfBrokers();
  const theirs = await startApacheControllers(join(folder.path, "controllers"));
  apache = await playOn(theirs, ports, async (scenario) => {
    ways = await bothWays(scenario, tools);
  });
  quorate = await playOn(await startQuorateControllers(), ports, async ({ log }) => {
    causeOffsets = log.causeOffsets;
  });
  const program = commandWithWorkBudget(SMALL_BUDGET_UNITS, folder.path);
  interrupted = await playOn(await startQuorateControllers(program), ports, async () => {});
}, PLAY_TIMEOUT_MS);

afterAll(async () => {
  await tools?.close();
  folder.remove();
});

test("a tool has the same output and exit code in the shared JVM as in its own", () => {
  expect(ways.shared).toEqual(ways.own);
});

test("every step has the same output, exit code and records on both quorums, except for explained differences", () => {
  const differences = differencesOf(normalSteps(apache), normalSteps(quorate));
  expect(unexplained(differences, EXPLAINED).differences).toEqual([]);
});

test("the same holds if a small work budget interrupts every decision", () => {
  const differences = differencesOf(normalSteps(apache), normalSteps(interrupted));
  expect(unexplained(differences, EXPLAINED).differences).toEqual([]);
});

test("every explanation is used and has its row in the documentation", () => {
  const differences = differencesOf(normalSteps(apache), normalSteps(quorate));
  expect(unexplained(differences, EXPLAINED).stale).toEqual([]);
  const docs = readFileSync(
    join(import.meta.dirname, "../../docs/reference/kafka-differences.md"),
    "utf8",
  );
  const rows = docs.split("\n").map((line) => line.split("|")[1]?.trim());
  for (const { row } of EXPLAINED) expect(rows).toContain(row);
});

test("an idle Apache quorum writes NoOpRecords, Quorate empty ones only where an update of kraft.version does", () => {
  expect(stepsWithNoOps(apache).length).toBeGreaterThan(10);
  expect(stepsWithNoOps(quorate, causeOffsets)).toEqual([
    "12> kafka-features upgrade --feature kraft.version=1",
    "12> kafka-features upgrade --release-version 4.0-IV3",
  ]);
});

test("kafka-dump-log reads the logs of the controllers and the copy of each broker as they were written", () => {
  for (const run of [apache, quorate]) {
    const written = run.records.filter(({ type }) => !CONTROL_TYPES.has(type));
    const dumps = run.steps.filter(({ script }) => script === "kafka-dump-log");
    expect(dumps).toHaveLength(1 + BROKER_IDS.length);
    for (const { stdout } of dumps) {
      const dumped = dumpedRecords(stdout);
      // Apache's controllers write more NoOpRecords while the logs are copied.
      expect(dumped).toEqual(written.slice(0, dumped.length));
      expect(written.slice(dumped.length).every(({ type }) => type === "noOp")).toBe(true);
      expect(stdout).not.toMatch(/isvalid: false|corrupt|Could not/i);
    }
  }
});

test("kafka-metadata-shell reads the same image from the controllers' log and the copy of each broker", () => {
  for (const run of [apache, quorate]) {
    const images = normalSteps(run).filter(({ title }) => title.includes("kafka-metadata-shell"));
    const [first, ...others] = images.map(({ lines }) => lines);
    expect(others).toHaveLength(BROKER_IDS.length);
    for (const image of others) expect(image).toEqual(first);
    expect(first?.length).toBeGreaterThan(150);
  }
});

test.each<Script>([
  "kafka-acls",
  "kafka-cluster",
  "kafka-configs",
  "kafka-delegation-tokens",
  "kafka-dump-log",
  "kafka-features",
  "kafka-leader-election",
  "kafka-metadata-quorum",
  "kafka-metadata-shell",
  "kafka-reassign-partitions",
  "kafka-storage",
  "kafka-topics",
])("%s was used with a broker of each release", (script) => {
  for (const run of [apache, quorate]) {
    const uses = run.steps.filter((step) => step.script === script);
    expect(BROKER_IDS.filter((id) => uses.some((step) => isOf(step, id)))).toEqual([...BROKER_IDS]);
  }
});

function stepsWithNoOps({ steps, records }: Run, except?: ReadonlySet<number>): string[] {
  return steps
    .filter(({ endRecord }, index) => {
      const start = steps[index - 1]?.endRecord ?? 0;
      return records
        .slice(start, endRecord)
        .some(({ type, offset }) => type === "noOp" && !except?.has(offset));
    })
    .map(({ title }) => title);
}

/** Whether a step used a broker, or read its disk. */
function isOf({ target, title }: Step, id: BrokerId): boolean {
  const asked = typeof target === "object" && target !== null ? target.broker : target;
  return asked === id || (target === "files" && title.includes(` of ${id}}`));
}
