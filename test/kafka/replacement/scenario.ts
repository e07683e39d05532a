/**
 * Three Apache controllers are replaced one by one and put back, under load and with failovers in
 * each mixed stage.
 */

import { writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { FAULT_TEXTS } from "../../../client/sentences/faults.ts";
import { parseEvent } from "../../../host/output/log-event.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { createBroker, internalTopics } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import {
  createMixedQuorum,
  type MixedQuorum,
  type MixedVoter,
} from "../../harness/kafka/mixed-quorum.ts";
import { ToolSession } from "../../harness/kafka/tool-session.ts";
import type { ToolName } from "../../harness/kafka/tools.ts";
import { Load, TOPIC } from "./load.ts";
import { expectEqualLogs, failOver, replace, untilCaughtUp } from "./rolling-quorum.ts";

type Properties = Readonly<Record<string, string>>;

export const SCENARIO_TIMEOUT_MS = 40 * 60_000;

export interface Configuration {
  /** The folder of the test. */
  readonly folder: string;
  /** The release of the controllers and of the brokers. */
  readonly version: string;
  readonly isStatic: boolean;
  readonly controller?: Properties;
  readonly broker?: Properties;
  /** With which tools connect to the controllers. */
  readonly client?: Properties;
}

/** Both programs then start from snapshots that the other one has written. */
const SNAPSHOTS = { "metadata.log.max.record.bytes.between.snapshots": "20000" };

export async function replaceAndRevert(configuration: Configuration): Promise<void> {
  const { quorum, load, expectHealthy } = await startCluster(configuration);
  const pausesMs: number[] = [];
  const endStep = async (name: string): Promise<void> => {
    await load.untilChanges(5);
    const { endOffset } = await untilCaughtUp(quorum);
    const sizeBytes = expectEqualLogs(quorum, endOffset);
    await expectHealthy();
    pausesMs.push(load.takeLongestPauseMs());
    const kinds = quorum.voters.map(({ kind }) => kind).join();
    report(`${kinds}: ${name}: longest pause ${pausesMs.at(-1)} ms, ${sizeBytes} equal bytes`);
  };
  await endStep("start");
  for (const kind of ["quorate", "apache"] as const) {
    for (let left = 3; left > 0; left--) {
      const { leader } = await untilCaughtUp(quorum);
      const others = quorum.voters.filter((voter) => voter.kind !== kind);
      const voter = others.find((one) => one !== leader) ?? leader;
      await replace(voter, kind);
      await endStep(`replace ${voter === leader ? "leader" : "follower"} ${voter.id}`);
      // Each kind takes over from the other one.
      for (let failovers = 0; left > 1 && failovers < 2; failovers++) {
        const { leader } = await untilCaughtUp(quorum);
        const successor = quorum.voters.find((one) => one.kind !== leader.kind)!;
        await failOver(quorum, { leader, successor }, () => load.untilChanges(4));
        await endStep(`kill ${leader.kind} leader ${leader.id}`);
      }
    }
  }
  const { messages, topics } = await load.finish();
  // A broker can forward to a former leader that has just restarted. Until that has loaded its ACLs
  // it fails requests, also in Kafka.
  const mayFail = "authorizer.class.name" in (configuration.controller ?? {});
  const { failedChanges } = load;
  expect(
    failedChanges.filter(({ error }) => !(mayFail && error?.includes("UnknownServerException"))),
  ).toEqual([]);
  report(
    `${configuration.version}: ${messages} messages, ${topics} topics, ${failedChanges.length} failed changes, longest pause ${Math.max(...pausesMs)} ms, load average ${loadavg()[1]?.toFixed(1)}`,
  );
}

function report(line: string): void {
  process.stdout.write(`${line}\n`);
}

function reportLog({ id, kind, apache, quorate }: MixedVoter): void {
  const lines = kind === "apache" ? apache.logText().split("\n") : quorate.lines;
  const last = lines.filter((line) => !/"audit"|CreateTopics|Replayed/.test(line)).slice(-60);
  report(`The last lines of ${kind} controller ${id}:\n${last.join("\n")}`);
}

async function startCluster(configuration: Configuration) {
  const { folder, version, isStatic, controller = {} } = configuration;
  const kinds = ["apache", "apache", "apache"] as const;
  const properties = { ...SNAPSHOTS, ...controller };
  const quorum = await createMixedQuorum({ folder, version, isStatic, kinds, properties });
  onTestFinished(({ task }) => {
    if (task.result?.state === "fail") for (const voter of quorum.voters) reportLog(voter);
    return quorum.close();
  });
  const faults = monitorFaults(quorum);
  await quorum.start();
  const tool = await startTools(configuration, quorum);
  const hasAuthorizer = "authorizer.class.name" in controller;
  if (hasAuthorizer)
    await tool("AclCommand", "--add --allow-principal User:ANONYMOUS --cluster --operation Create");
  const brokers = await Promise.all([11, 12].map((id) => startBroker(configuration, quorum, id)));
  const session = await ClientSession.start({
    brokers: brokers.map((one) => one.bootstrap).join(),
  });
  onTestFinished(() => session.close());
  await session.createTopic(TOPIC, { partitions: 2, replicationFactor: 2 });
  const expectHealthy = async (): Promise<void> => {
    const apache = quorum.voters.filter(({ kind }) => kind === "apache").map((one) => one.apache);
    const nodes = [...brokers, ...apache];
    expect(nodes.filter(({ isAlive }) => !isAlive).map((node) => node.logText())).toEqual([]);
    const lines = nodes.flatMap((node) => node.logText().split("\n"));
    expect([...faults, ...lines.filter((line) => /Encountered .*fault/.test(line))]).toEqual([]);
    const table = await tool("MetadataQuorumCommand", "describe --replication");
    const roles = table.match(/\b(Leader|Follower)\b/g)?.sort();
    expect(roles).toEqual(["Follower", "Follower", "Leader"]);
    if (hasAuthorizer) await expect(session.deleteTopic(TOPIC)).rejects.toThrow("Authorization");
  };
  return { quorum, load: new Load(session), expectHealthy };
}

/** The lines of all Quorate voters that report a fault or an unplanned restart. */
function monitorFaults({ voters }: MixedQuorum): readonly string[] {
  const faults: string[] = [];
  for (const { quorate } of voters) {
    quorate.onLine = (line) => {
      const name = parseEvent(line)?.event ?? "message";
      if (["message", "controller-aborted"].includes(name) || name in FAULT_TEXTS)
        faults.push(line);
    };
  }
  return faults;
}

async function startBroker(
  { folder, version, broker: properties }: Configuration,
  { clusterId, bootstrap, brokerProperties }: MixedQuorum,
  nodeId: number,
) {
  const broker = await createBroker({
    folder,
    version,
    nodeId,
    clusterId,
    controllers: bootstrap,
    properties: {
      "controller.quorum.bootstrap.servers": "",
      ...brokerProperties,
      ...internalTopics(2),
      ...properties,
    },
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning(240_000);
  return broker;
}

/** Returns the function that runs a stock tool at the controllers. */
async function startTools({ folder, client = {} }: Configuration, { bootstrap }: MixedQuorum) {
  const file = join(folder, "client.properties");
  writeFileSync(file, propertiesText(Object.entries(client)));
  const tools = await ToolSession.start();
  onTestFinished(() => tools.close());
  return async (name: ToolName, args: string): Promise<string> => {
    const target = ["--bootstrap-controller", bootstrap, "--command-config", file];
    const { exitCode, stdout, stderr } = await tools.run(name, [...target, ...args.split(" ")]);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  };
}
