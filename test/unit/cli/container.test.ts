/** `quorate container`: from variables to properties, and what an empty directory becomes. */

import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { directoryOptionsOf } from "../../../cli/server/container-command.ts";
import { containerHealth } from "../../../host/controller/container/health.ts";
import {
  type DirectoryOptions,
  prepareDirectory,
} from "../../../host/controller/container/prepare-directory.ts";
import { containerProperties } from "../../../host/controller/container/variables.ts";
import { findLog, otherControllers } from "../../../host/controller/undecided-start.ts";
import { readMetaProperties } from "../../../host/storage/data/meta-properties.ts";
import {
  isFirstStart,
  isUndecided,
  readFormatDocument,
} from "../../../host/storage/data/metadata-directory.ts";
import { nodeConfig } from "../../../src/controller/config/properties/node-config.ts";
import type { ControllerIdentity } from "../../../src/protocol/controller-call.ts";
import { testFolder } from "../../support/command.ts";

const STATIC = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";
const DYNAMIC = "controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093,d:9093";
const INITIAL = "1@a:9093,2@b:9093,3@c:9093";
const COMMON = [
  "process.roles=controller",
  "node.id=2",
  "controller.listener.names=C",
  "listeners=C://:9093",
];

function propertiesOf(variables: Record<string, string>, files: Record<string, string> = {}) {
  const root = testFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const properties = [...containerProperties(variables, root)];
  return Object.fromEntries(properties.map(([name, value]) => [name, value.replace(root, "")]));
}

test("variables become properties as in apache/kafka, except those of its scripts", () => {
  expect(
    propertiesOf({
      KAFKA_NODE_ID: "2",
      KAFKA_LISTENER_NAME_MY__LISTENER_SCRAM___SHA___256_SASL_JAAS_CONFIG:
        'Module required a="b=c";',
      KAFKA_SSL_KEYSTORE_KEY: "first\\nsecond",
      KAFKA_SSL_TRUSTSTORE_CERTIFICATES: "first\nsecond",
      KAFKA_ADVERTISED_LISTENERS: "",
      KAFKA_OPTS: "-Da=b",
      KAFKA_HEAP_OPTS: "-Xmx1G",
      KAFKA_LOG4J_ROOT_LOGLEVEL: "WARN",
      KAFKA_JMX_PORT: "9999",
      KAFKA_VERSION: "4.3.1",
      CLUSTER_ID: "cluster",
    }),
  ).toEqual({
    "node.id": "2",
    "listener.name.my_listener.scram-sha-256.sasl.jaas.config": 'Module required a="b=c";',
    "ssl.keystore.key": "first\nsecond",
    "ssl.truststore.certificates": "first\nsecond",
    "log.dirs": "/var/lib/kafka/data",
  });
});

test("variables replace the properties of a mounted file, and name mounted stores and passwords", () => {
  const variables = {
    KAFKA_NODE_ID: "2",
    KAFKA_SSL_KEYSTORE_FILENAME: "key.jks",
    KAFKA_SSL_KEYSTORE_CREDENTIALS: "password",
    KAFKA_SSL_TRUSTSTORE_FILENAME: "not-mounted.jks",
  };
  const files = {
    "mnt/shared/config/server.properties": "node.id=1\nlog.dir=/data",
    "etc/kafka/secrets/key.jks": "",
    "etc/kafka/secrets/password": "secret\n",
  };
  expect(propertiesOf(variables, files)).toEqual({
    "node.id": "2",
    "log.dir": "/data",
    "ssl.keystore.location": "/etc/kafka/secrets/key.jks",
    "ssl.keystore.password": "secret",
  });
});

test("a volume at Kafka's default folder is not overlooked", () => {
  expect(propertiesOf({}, { "tmp/kafka-logs/meta.properties": "" })).toEqual({
    "log.dirs": "/tmp/kafka-logs",
  });
});

async function prepared(quorum: string, options: DirectoryOptions, directory = testFolder()) {
  const events: string[] = [];
  const overrides = [...COMMON, quorum, `log.dirs=${directory}`];
  await prepareDirectory(overrides, options, (line) => events.push(JSON.parse(line).event));
  const document = readFormatDocument(directory, readMetaProperties(directory)!);
  const start = isUndecided(directory) ? "asks" : isFirstStart(directory) ? "is empty" : "recovers";
  return { directory, document, events, start };
}

test.each(["containers", "troubleshooting"])(
  "the release that %s.md names for brokers of Kafka 3.9 gives a container their metadata.version",
  async (name) => {
    const page = readFileSync(new URL(`../../../docs/operating/${name}.md`, import.meta.url));
    const advice = /Kafka 3\.9.*QUORATE_RELEASE_VERSION\W+([\d.]+)/.exec(String(page));
    const { document } = await prepared(STATIC, { releaseVersion: advice?.[1] ?? "" });
    expect(document.metadataVersion).toBe(21);
  },
);

test.each<[string, string, number, string, DirectoryOptions]>([
  ["a static voter", "asks", 0, STATIC, {}],
  ["an initial voter", "asks", 3, DYNAMIC, { initialControllers: INITIAL }],
  ["a static voter that may start no cluster", "recovers", 0, STATIC, { newCluster: "false" }],
  [
    "such an initial voter",
    "recovers",
    3,
    DYNAMIC,
    { initialControllers: INITIAL, newCluster: "false" },
  ],
  ["a controller without initial voters", "is empty", 0, DYNAMIC, {}],
  ["a controller that is none of them", "is empty", 0, DYNAMIC, { initialControllers: "1@a:9093" }],
])(
  "with an empty directory, %s %s, and knows %i initial voters",
  async (_, start, voters, quorum, options) => {
    const result = await prepared(quorum, { clusterId: "cluster", ...options });
    expect([result.start, result.document.controllers.length]).toEqual([start, voters]);
    expect(result.events).toEqual(["directory-formatted"]);
    // Any other controller would force its epoch on a running quorum.
    expect(result.document.firstEpoch !== undefined).toBe(start === "asks");
  },
);

test("STORAGE_FORMAT_ARGS has the options of kafka-storage.sh", async () => {
  const documentOf = async (text: string) =>
    (await prepared(DYNAMIC, directoryOptionsOf({}, text))).document;
  expect((await documentOf(` --initial-controllers  ${INITIAL} `)).controllers).toHaveLength(3);
  expect((await documentOf("--no-initial-controllers")).controllers).toEqual([]);
  expect(
    await documentOf("-s -g -r=3.9 -S SCRAM-SHA-256=[name=alice,password=secret]"),
  ).toMatchObject({
    controllers: [{ id: 2 }],
    metadataVersion: 21,
    scramCredentials: [{ name: "alice" }],
  });
});

test.each<[string, DirectoryOptions, string]>([
  ["--voters 1", {}, "unknown option '--voters'"],
  ["--standalone", { initialControllers: INITIAL }, "QUORATE_INITIAL_CONTROLLERS also chooses"],
  ["-r 4.1", { releaseVersion: "3.9" }, "QUORATE_RELEASE_VERSION also names"],
])("STORAGE_FORMAT_ARGS=%s is refused with %j", (text, given, reason) => {
  expect(() => directoryOptionsOf(given, text)).toThrow(`Invalid STORAGE_FORMAT_ARGS: ${reason}`);
});

test("the permission to create a cluster ends at its deadline", () => {
  expect(directoryOptionsOf({ newCluster: "false", newClusterUntil: 2 ** 40 })).toEqual({
    newCluster: "true",
  });
  expect(directoryOptionsOf({ newClusterUntil: 1 })).toEqual({ newCluster: "false" });
});

test("directory ids are derived from the cluster id and the node id, unless they are given", async () => {
  const initialControllers = "1@[::1]:9093, 2@b:9093,3@c:9093:JEXY6aqzQY-32P5TStzaFg";
  const { document } = await prepared(DYNAMIC, { clusterId: "cluster", initialControllers });
  expect(document.controllers.map(({ directoryId }) => directoryId)).toEqual([
    "MUqzGbkZbjsjZCEOGiMw3Q",
    "bHTJMKuqAgIefgTC1gbHiQ",
    "JEXY6aqzQY-32P5TStzaFg",
  ]);
});

test("a formatted directory is kept, also after Kubernetes has opened it to the group, and refused for another cluster", async () => {
  const { directory, document } = await prepared(STATIC, { clusterId: "cluster" });
  chmodSync(join(directory, "quorate"), 0o2770);
  expect(await prepared(STATIC, {}, directory)).toMatchObject({ document, events: [] });
  expect(statSync(join(directory, "quorate")).mode & 0o777).toBe(0o700);
  await expect(prepared(STATIC, { clusterId: "other" }, directory)).rejects.toThrow(
    "Expected other, but read cluster",
  );
});

test("a voter that still waits for the others starts no cluster once that is forbidden", async () => {
  const { directory } = await prepared(STATIC, {});
  expect((await prepared(STATIC, { newCluster: "false" }, directory)).start).toBe("recovers");
});

test("without CLUSTER_ID the cluster has the default id of apache/kafka, with a warning", async () => {
  expect(await prepared(STATIC, {})).toMatchObject({
    document: { clusterId: "5L6g3nShT-eMCtK--X86sw" },
    events: ["configuration-warning", "directory-formatted"],
  });
});

test("the directory of an Apache controller is refused, or left for the adoption", async () => {
  const directory = testFolder();
  mkdirSync(join(directory, "__cluster_metadata-0"));
  writeFileSync(join(directory, "__cluster_metadata-0/00000000000000000000.log"), "records");
  await expect(prepared(STATIC, {}, directory)).rejects.toThrow("set QUORATE_ADOPT=true");
  await prepareDirectory(
    [...COMMON, STATIC, `log.dirs=${directory}`],
    { adopt: "true" },
    () => undefined,
  );
  expect(readdirSync(directory)).toEqual(["__cluster_metadata-0"]);
});

test("an initial voter also asks the bootstrap servers that were added later", async () => {
  const { document } = await prepared(DYNAMIC, { initialControllers: INITIAL });
  const node = nodeConfig(
    new Map([...COMMON, DYNAMIC].map((line) => line.split("=") as [string, string])),
  );
  expect(otherControllers({ node }, document).map(({ id, host }) => [id, host])).toEqual([
    [1, "a"],
    [3, "c"],
    [undefined, "d"],
  ]);
});

type Answer = Partial<ControllerIdentity> | "down";

/** Each of the two other voters gives its answers in order, and repeats the last one. */
async function decide(a: Answer[], c: Answer[]) {
  const waits: string[] = [];
  const address = await findLog({
    clusterId: "cluster",
    others: [
      { id: 1, host: "a", port: 1 },
      { id: 3, host: "c", port: 3 },
    ],
    async identify({ host, port }) {
      const answers = host === "a" ? a : c;
      const answer = answers.length > 1 ? answers.shift()! : answers[0]!;
      if (answer === "down") throw new Error("down");
      return { nodeId: port, clusterId: "cluster", generation: null, refusal: null, ...answer };
    },
    onWaiting: (...wait) => waits.push(wait.join(" ")),
    pauseMs: 0,
  });
  return { address, waits };
}

test("a cluster is new when each other voter has once reported that it has no log", async () => {
  expect(await decide([{}, "down"], ["down", "down", {}])).toEqual({
    address: null,
    waits: ["c:3 down"],
  });
});

test("an empty majority does not start a cluster while the voter with the log is down", async () => {
  expect(await decide([{}], ["down", "down", { generation: 0 }])).toEqual({
    address: "c:3",
    waits: ["c:3 down"],
  });
});

test("one log decides, also while the other voter is down", async () => {
  expect((await decide(["down"], [{ generation: 7 }])).address).toBe("c:3");
});

test("an empty controller with another node id or cluster id does not count", async () => {
  expect(await decide([{}], [{ nodeId: 1 }, { clusterId: "other" }, { generation: 0 }])).toEqual({
    address: "c:3",
    waits: ["c:3 controller 1 answers at this address", "c:3 it belongs to the cluster other"],
  });
});

test.each([
  [["empty", "empty", "log"], "all:1", []],
  [["empty", "down", "log"], "all:1", []],
  [["empty", "down once", "empty"], null, ["down"]],
])("a bootstrap name that leads to %j is asked at each address", async (servers, found, waits) => {
  const reasons: string[] = [];
  const address = await findLog({
    clusterId: "cluster",
    others: [{ host: "all", port: 1 }],
    async identify({ turn = 0, isExact }) {
      expect(isExact).toBe(true);
      const server = servers[turn % servers.length];
      if (server === "down" || (server === "down once" && reasons.length === 0))
        throw new Error("down");
      const generation = server === "log" ? 0 : null;
      return { nodeId: turn, clusterId: "cluster", generation, refusal: null };
    },
    onWaiting: (_, reason) => reasons.push(reason),
    pauseMs: 0,
  });
  expect([address, reasons]).toEqual([found, waits]);
});

test("a container that runs another command is healthy", async () => {
  expect(await containerHealth({})).toMatchObject({ isAlive: true, isReady: true });
});
