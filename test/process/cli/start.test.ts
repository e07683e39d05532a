// `quorate start`: its output, the restart on existing data, and its errors.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type RunningQuorum, type StartOptions, start } from "../../../host/local/start.ts";
import { lockDataFolder } from "../../../host/storage/data/data-lock.ts";
import { identityOf } from "../../../host/storage/data/running-processes.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { EchoClient, frameOf } from "../hosts/echo-client.ts";
import { workerSource } from "../hosts/echo-source.ts";

const data = mkdtempSync(join(tmpdir(), "quorate-start-"));
const lines: string[] = [];
const print = (line: string): void => void lines.push(line);
let options: StartOptions & { kafkaPort: number };
let first: RunningQuorum;

beforeAll(async () => {
  const httpPort = await freeTriple();
  const [kafkaPort, controllerIds] = [await freeTriple(), [1, 2, 3]];
  options = { data, processes: false, workerSource, httpPort, kafkaPort, controllerIds };
  first = await start(options, print);
  expect(lines.join("\n")).toContain("Created a new cluster.");
  await first.close();
});

beforeEach(() => {
  lines.length = 0;
});

afterAll(() => rmSync(data, { recursive: true }));

test("quorate start opens the existing cluster", async () => {
  const quorum = await start(options, print);
  expect(quorum.clusterId).toBe(first.clusterId);
  const printed = lines.join("\n");
  expect(printed).toContain("Opened the existing cluster.");
  const bootstrap = [0, 1, 2].map((index) => `127.0.0.1:${options.kafkaPort + index}`).join(",");
  expect(printed).toContain(`controller.quorum.bootstrap.servers=${bootstrap}\n`);
  expect(printed).toContain("shorten the wait:\n\n  controller.socket.timeout.ms=3000\n");
  expect(printed).toContain("The HTTP API requires no access token");
  // The id of this cluster is too long for a URL.
  expect(printed).toContain(`curl ${quorum.baseUrl}/kafka/v3/clusters/~/brokers`);
  const client = await EchoClient.open(options.kafkaPort + 2);
  client.socket.write(frameOf("hello"));
  expect(await client.texts(1)).toEqual(["hello"]);
  client.socket.destroy();
  await quorum.close();
});

test("quorate start refuses other Kafka ports than those of the existing cluster", async () => {
  const { kafkaPort } = options;
  await expect(start({ ...options, kafkaPort: kafkaPort + 3 }, print)).rejects.toThrow(
    `The cluster in ${data} was created with --kafka-port ${kafkaPort}, and its brokers connect to that port and the next ones. Use --kafka-port ${kafkaPort} or omit it.`,
  );
});

test("quorate start without --kafka-port uses the ports of the existing cluster", async () => {
  const quorum = await start({ ...options, kafkaPort: undefined }, print);
  expect(quorum.clusterId).toBe(first.clusterId);
  expect(lines.join("\n")).toContain(`Controllers 127.0.0.1:${options.kafkaPort} `);
  await quorum.close();
});

test("quorate start fails when another process uses the data folder", async () => {
  const lock = await lockDataFolder(data);
  await expect(start(options, print)).rejects.toThrow(
    `Data folder ${data} is in use by process ${process.pid}. Use --data for another folder.`,
  );
  lock.release();
  // As in a copy of the folder of a running quorum.
  writeFileSync(join(data, "pid"), `${process.ppid} ${identityOf(process.ppid)}`);
  await (await start(options, print)).close();
});

test("quorate start names a port that is in use and what to do", async () => {
  const { kafkaPort } = options;
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(kafkaPort + 1, "127.0.0.1", () => resolve()));
  await expect(start(options, print)).rejects.toThrow(
    `Port ${kafkaPort + 1} is in use. Stop the process that uses it: the brokers of this cluster`,
  );
  const empty = mkdtempSync(join(tmpdir(), "quorate-start-"));
  await expect(start({ ...options, data: empty }, print)).rejects.toThrow(
    `Port ${kafkaPort + 1} is in use. Use --kafka-port for another port.`,
  );
  rmSync(empty, { recursive: true });
  other.close();
});

test("quorate start --processes refuses the folder of a quorum in one process", async () => {
  await expect(start({ ...options, processes: true }, print)).rejects.toThrow(
    "was created without --processes, and must be started the same way.",
  );
});

test.each([
  ["processes/controller-1", "was created with --processes, and must be started the same way."],
  ["processes/controller-1/storage", "was written by an unreleased build."],
])("quorate start refuses a data folder with %s", async (entry, message) => {
  const other = testFolder();
  mkdirSync(join(other, entry), { recursive: true });
  await expect(start({ ...options, data: other }, print)).rejects.toThrow(message);
});

test("quorate start --processes refuses an authorizer that would lock out its voters", async () => {
  const properties = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
  };
  const restricted = { ...options, properties, processes: true, restrictAnonymous: true };
  await expect(start(restricted, print)).rejects.toThrow(
    "the controllers connect to each other as User:ANONYMOUS",
  );
});
