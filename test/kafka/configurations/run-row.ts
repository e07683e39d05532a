/**
 * Starts Apache's controller and then Quorate from the configuration of a row, and records what
 * clients see.
 */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { HostedController } from "../../harness/controllers.ts";
import type { SessionProcess } from "../../harness/kafka/session-process.ts";
import { quorate, testFolder } from "../../support/command.ts";
import {
  type Access,
  CLUSTER_ID,
  type Client,
  type Configuration,
  defaultProperties,
  type Outcome,
  type Row,
} from "./row.ts";

export interface Observation {
  readonly outcome: Outcome;
  /** The message of a failed format or start. It is not compared. */
  readonly refusal?: string;
  readonly views: readonly View[];
}

/** What one client sees. */
interface View {
  readonly access: Access;
  readonly clusterId?: string;
  /** The endpoints in DescribeCluster. */
  readonly controllers?: readonly string[];
  /** The endpoints in DescribeQuorum. */
  readonly voters?: readonly string[];
  readonly features?: readonly string[];
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Responses in Kafka's JSON form. */
interface Responses {
  readonly isClosed?: true;
  readonly cluster: {
    errorCode: number;
    clusterId: string;
    brokers: (Endpoint & { brokerId: number })[];
  };
  readonly quorum: { nodes: { nodeId: number; listeners: (Endpoint & { name: string })[] }[] };
  readonly versions: { finalizedFeatures?: { name: string; maxVersionLevel: number }[] };
}

interface Prepared extends Required<Omit<Configuration, "properties">> {
  readonly controller: HostedController;
}

const UNTIL_REGISTERED = { timeout: 60_000, interval: 100 };

/** `java` runs Configurations.java. All directories of a row must be below `data` in its folder. */
export async function runRow(
  java: SessionProcess,
  row: Row,
): Promise<Record<"apache" | "quorate", Observation>> {
  const prepared = await prepare(row);
  const apache = await runApache(java, prepared);
  rmSync(prepared.controller.directory, { recursive: true, force: true });
  return { apache, quorate: await runQuorate(java, prepared) };
}

async function prepare(row: Row): Promise<Prepared> {
  const folder = testFolder();
  const [secondPort = 0, ...ports] = await freePorts(3);
  const controller = new HostedController(1, folder, ports);
  const { file, port, baseUrl } = controller;
  const write = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const { properties, ...given } = await row.configure({ folder, file, port, secondPort, write });
  const all = {
    ...defaultProperties({ folder, port }),
    "quorate.http.listener": baseUrl,
    ...properties,
  };
  writeFileSync(file, propertiesText(Object.entries(all).filter(([, value]) => value !== null)));
  const voters = properties?.["controller.quorum.voters"] ? [] : ["--standalone"];
  const format = ["-c", file, "-t", CLUSTER_ID, "-r", "4.0", ...voters];
  return { controller, format, start: [], systemProperties: {}, clients: [{}], ...given };
}

async function runApache(java: SessionProcess, prepared: Prepared): Promise<Observation> {
  const { controller, format, start, systemProperties } = prepared;
  const fields = {
    format: ["format", ...format],
    start: [controller.file, ...start],
    systemProperties,
  };
  try {
    const { refusal } = (await java.ask("start", fields)) as { refusal: string | null };
    return refusal === null ? await observe(java, prepared) : refused(refusal);
  } finally {
    await java.ask("stop");
  }
}

async function runQuorate(java: SessionProcess, prepared: Prepared): Promise<Observation> {
  const { controller, format, start, systemProperties } = prepared;
  const options = Object.entries(systemProperties).map(([name, value]) => `-D${name}=${value}`);
  vi.stubEnv("KAFKA_OPTS", options.join(" "));
  try {
    const { status, stderr } = quorate(["format", ...format]);
    if (status !== 0) return refused(stderr);
    return await controller.start(...start).then(
      () => observe(java, prepared),
      (error: Error) => refused(error.message),
    );
  } finally {
    vi.unstubAllEnvs();
    await controller.stop();
  }
}

function refused(refusal: string): Observation {
  return { outcome: "refused", refusal, views: [] };
}

async function observe(
  java: SessionProcess,
  { controller, clients }: Prepared,
): Promise<Observation> {
  const views: View[] = [];
  for (const given of clients) {
    const client = { host: "127.0.0.1", port: controller.port, properties: {}, ...given };
    views.push(await vi.waitFor(() => viewOf(java, client), UNTIL_REGISTERED));
  }
  return { outcome: views.map(({ access }) => access), views };
}

/** Rejects until the controller has registered itself. */
async function viewOf(java: SessionProcess, client: Required<Client>): Promise<View> {
  const { isClosed, cluster, quorum, versions } = (await java.ask("describe", client)) as Responses;
  if (isClosed) return { access: "closed" };
  if (cluster.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return { access: "denied" };
  if (
    cluster.brokers.length === 0 ||
    quorum.nodes.length === 0 ||
    !versions.finalizedFeatures?.length
  )
    throw new Error(`The controller has not registered: ${JSON.stringify({ cluster, quorum })}`);
  const voters = quorum.nodes.flatMap(({ nodeId, listeners }) =>
    listeners.map(({ name, host, port }) => `${nodeId}@${name}://${host}:${port}`),
  );
  return {
    access: "served",
    clusterId: cluster.clusterId,
    controllers: cluster.brokers.map(({ brokerId, host, port }) => `${brokerId}@${host}:${port}`),
    voters: voters.sort(),
    features: versions.finalizedFeatures.map((one) => `${one.name}=${one.maxVersionLevel}`).sort(),
  };
}
