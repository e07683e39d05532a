/**
 * The report of `quorate migrate check` for the recorded cluster of Kafka 4.3.1. Its commands run
 * in test/kafka/migration.
 */

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import {
  type CheckOptions,
  checkMigration,
  reportOf,
} from "../../../host/migration/check/migration-check.ts";
import { replay } from "../../../host/restore/replay.ts";
import { readKafkaDirectory } from "../../../host/restore/sources/kafka-directory.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { kafkaDirectory, VOTERS } from "./kafka-files.ts";

const record = (type: NewRecord["type"], data = {}) => ({ type, version: 0, data }) as NewRecord;
const COMBINED = record("registerBroker", { brokerId: 1, brokerEpoch: 9000n, fenced: false });

function report(
  tail: readonly NewRecord[],
  options: Partial<CheckOptions> = {},
  laggingIds: number[] = [],
  files = new Map<string, Map<string, string>>(),
) {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  const directory = kafkaDirectory(1, { tail: tail.map((one) => [one]) });
  const replayed = replay(readKafkaDirectory(directory)!, workspace);
  const cluster = { clusterId: "it's mine", leaderId: 2, voters: VOTERS, laggingIds, replayed };
  const all = { to: "machines", bootstrapController: [], ...options } as const;
  const { lines, isBlocked } = reportOf(cluster, files, all);
  return { text: lines.join("\n"), isBlocked };
}

test("dedicated controllers are replaced one at a time, the leader last", () => {
  expect(report([], { commandConfig: "client.properties" })).toMatchInlineSnapshot(`
    {
      "isBlocked": false,
      "text": "Cluster      it's mine, metadata.version 4.0-IV3
    Controllers  1@127.0.0.1:29091, 2@127.0.0.1:29092, 3@127.0.0.1:29093; dynamic quorum
    Brokers      11, 12, 13

    Blockers:
      None.

    Notes:
      Not all controllers were checked. Run this command on the machine of each, with its properties file.
      Quorate writes no periodic NoOpRecords by default, so last-applied-record-lag-ms grows while the cluster is idle. If you alert on it, set metadata.max.idle.interval.ms=500 on all controllers.

    Route: replace the controllers one at a time. The brokers keep running.
    Guide: docs/operating/migration.md#replace-dedicated-controllers
    HTTP: each Quorate controller also listens at 127.0.0.1:8080. If that port is in use, set quorate.http.listener=http://127.0.0.1:<port> in its properties.
    Way back: stop a Quorate controller, run \`quorate migrate revert <its properties file> --execute\`, and start Apache. See docs/operating/migration.md#go-back.
      1. Stop controller 1, and start Quorate on its machine. Continue when no voter lags.
           quorate controller controller-1.properties --adopt
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config client.properties describe --replication
      2. Stop controller 3, and start Quorate on its machine. Continue when no voter lags.
           quorate controller controller-3.properties --adopt
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config client.properties describe --replication
      3. Stop controller 2, and start Quorate on its machine. Continue when no voter lags.
           quorate controller controller-2.properties --adopt
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config client.properties describe --replication",
    }
  `);
});

test("combined nodes get voters with free ids and ports, and the cluster id is quoted", () => {
  const { text } = report([COMBINED]);
  expect(text.slice(text.indexOf("Route:"))).toMatchInlineSnapshot(`
    "Route: add Quorate voters, and restart the nodes one at a time as brokers.
    Guide: docs/operating/migration.md#move-combined-nodes
    HTTP: each Quorate controller also listens at 127.0.0.1:8080. If that port is in use, set quorate.http.listener=http://127.0.0.1:<port> in its properties.
    Way back: stop a Quorate controller, run \`quorate migrate revert <its properties file> --execute\`, and start Apache. See docs/operating/migration.md#go-back.
      1. On 127.0.0.1, write controller-3000.properties with the security and controller properties of a former controller, a new log.dirs, and these. Then start the controller, and add it.
           process.roles=controller
           node.id=3000
           controller.listener.names=CONTROLLER
           listeners=CONTROLLER://127.0.0.1:29094
           controller.quorum.bootstrap.servers=127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093,127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096
           quorate format --config controller-3000.properties --cluster-id='it'\\''s mine' --no-initial-controllers
           quorate controller controller-3000.properties
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config controller-3000.properties add-controller
      2. On 127.0.0.1, write controller-3001.properties with the security and controller properties of a former controller, a new log.dirs, and these. Then start the controller, and add it.
           process.roles=controller
           node.id=3001
           controller.listener.names=CONTROLLER
           listeners=CONTROLLER://127.0.0.1:29095
           controller.quorum.bootstrap.servers=127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093,127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096
           quorate format --config controller-3001.properties --cluster-id='it'\\''s mine' --no-initial-controllers
           quorate controller controller-3001.properties
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config controller-3001.properties add-controller
      3. On 127.0.0.1, write controller-3002.properties with the security and controller properties of a former controller, a new log.dirs, and these. Then start the controller, and add it.
           process.roles=controller
           node.id=3002
           controller.listener.names=CONTROLLER
           listeners=CONTROLLER://127.0.0.1:29096
           controller.quorum.bootstrap.servers=127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093,127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096
           quorate format --config controller-3002.properties --cluster-id='it'\\''s mine' --no-initial-controllers
           quorate controller controller-3002.properties
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --command-config controller-3002.properties add-controller
      4. Restart the nodes 11, 12, 13, 3 one at a time, without controller.quorum.voters and with this property.
           controller.quorum.bootstrap.servers=127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096
      5. Remove voter 1. Then restart the node with these properties, without controller.quorum.voters, and without CONTROLLER in listeners and advertised.listeners. Before a node starts, delete its file __cluster_metadata-0/quorum-state. Continue when no partition is under-replicated.
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096 remove-controller --controller-id 1 --controller-directory-id=gsFJBQJ4SU6Q3TuzknC-FA
           process.roles=broker
           controller.quorum.bootstrap.servers=127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096
      6. Remove voter 2, and stop it.
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096 remove-controller --controller-id 2 --controller-directory-id=QfIa8X9gSpGiXTT1TYQFNg
      7. Remove voter 3, and stop it.
           kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:29094,127.0.0.1:29095,127.0.0.1:29096 remove-controller --controller-id 3 --controller-directory-id=msa6PV3MSZKwUlveI5ow9A"
  `);
});

test("the route to Cloudflare stops the active controller last", () => {
  const { text } = report([], { to: "cloudflare" });
  expect(text.slice(text.indexOf("Route:"))).toMatchInlineSnapshot(`
    "Route: import the copy of a read replica. The brokers restart one at a time, and have no controller for seconds.
    Guide: docs/operating/import.md#move-to-cloudflare
      1. Deploy with CONTROLLER_IDS = "3000,3001,3002" and the properties of the controllers, and create no cluster. Export BOOTSTRAP_TOKEN, and the URL as GATEWAY.
           quorate cluster list --url $GATEWAY
      2. Restart the brokers one at a time with this property. Keep controller.quorum.voters if they have it.
           controller.quorum.bootstrap.servers=127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093,127.0.0.1:19093,127.0.0.1:19094,127.0.0.1:19095
      3. Follow the cluster from a machine that reaches the controllers and the brokers.
           quorate follow --bootstrap-controller 127.0.0.1:29091,127.0.0.1:29092,127.0.0.1:29093 --cluster-id='it'\\''s mine'
      4. Rehearse. Only the risks source-running and brokers-ahead may remain.
           quorate snapshot create
           quorate migrate import http://127.0.0.1:8080 --url $GATEWAY --controllers 3000@127.0.0.1:19093,3001@127.0.0.1:19094,3002@127.0.0.1:19095 --bridge-token-file bridge.token
      5. Copy bridge.token to each machine with a broker, and start a bridge there. It waits for the cluster.
           quorate bridge --url $GATEWAY --token-file bridge.token
      6. Stop the controllers 1, 3, and a second later the active one, now 2. Import at once, and disable their services.
           quorate migrate import http://127.0.0.1:8080 --url $GATEWAY --controllers 3000@127.0.0.1:19093,3001@127.0.0.1:19094,3002@127.0.0.1:19095 --bridge-token-file bridge.token --execute"
  `);
});

test("combined nodes and a listener with TLS block the route to Cloudflare", () => {
  const endPoints = [{ name: "CONTROLLER", host: "h", port: 1, securityProtocol: 1 }];
  const secured = record("registerController", { controllerId: 1, endPoints });
  const { text, isBlocked } = report([COMBINED, secured], { to: "cloudflare" });
  expect(text).toMatch(
    /Blockers:\n {2}The nodes 1 are also brokers.*\n {2}The controllers have the listener CONTROLLER with TLS/,
  );
  expect([isBlocked, text.includes("Route:")]).toEqual([true, false]);
});

test("a voter without a registration is named with the remedy", () => {
  expect(report([record("unregisterController", { controllerId: 2 })]).text).toMatch(
    /Notes:\n {2}The controllers 2 have not registered\..* Restart them one at a time/,
  );
});

test("a new controller cannot have the id of a broker", () => {
  const controllers = [{ id: 1, host: "h", port: 1 }];
  expect(() => report([COMBINED], { controllers })).toThrow("a broker has the id 1");
});

test("a controller with the API versions of Kafka 3.8 is a blocker with its remedy", async () => {
  const range = (key: number, max: number) => [0, key, 0, 0, 0, max, 0];
  const apiKeys = [3, ...range(APIS.fetch.key, 16), ...range(APIS.fetchSnapshot.key, 0)];
  // The correlation id, the error code, the versions, the throttle time, and no tagged fields.
  const response = [0, 0, 0, 0, 0, 0, ...apiKeys, 0, 0, 0, 0, 0];
  const server = createServer((socket) =>
    socket
      .on("error", () => undefined)
      .once("data", () => socket.end(Buffer.from([0, 0, 0, response.length, ...response]))),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const options = { to: "machines", bootstrapController: [{ host: "127.0.0.1", port }] } as const;
  expect(await checkMigration([], options)).toEqual({
    isBlocked: true,
    lines: [
      "Blockers:",
      expect.stringContaining("a release before Kafka 3.9. Run Kafka 3.9.1 or later"),
    ],
  });
});

test("dynamic configs that only Apache's controllers apply are named without their values", () => {
  const config = (resourceName: string, name: string) =>
    record("config", { resourceType: 4, resourceName, name, value: "7" });
  const { text, isBlocked } = report([
    config("", "max.connections.per.ip"),
    config("2", "listener.name.controller.ssl.keystore.password"),
    config("2", "listener.name.clients.ssl.keystore.password"),
    config("11", "max.connections"),
  ]);
  expect(isBlocked).toBe(false);
  expect(text).toContain(
    "Quorate's controllers ignore these dynamic configs: max.connections.per.ip of all brokers, listener.name.controller.ssl.keystore.password of node 2. Put the limits and stores that they need into their properties.",
  );
});

test.each([
  ["num.partitions", true],
  ["metadata.max.idle.interval.ms", false],
])("a file with %s gets the note on the metadata lag: %s", (name, hasNote) => {
  const files = new Map([["c.properties", new Map([[name, "500"]])]]);
  expect(report([], {}, [], files).text.includes("last-applied-record-lag-ms")).toBe(hasNote);
});

test("a voter that lags is named before the steps", () => {
  expect(report([], {}, [1]).text).toContain("Notes:\n  Voter 1 is down or lags.");
});

test("controllers that already run Quorate get no step", () => {
  const features = [{ name: "metadata.version", minSupportedVersion: 21, maxSupportedVersion: 33 }];
  const replaced = (...ids: number[]) =>
    report(ids.map((controllerId) => record("registerController", { controllerId, features })))
      .text;
  expect(replaced(1, 3).match(/Stop controller \d/g)).toEqual(["Stop controller 2"]);
  expect(replaced(1, 2, 3)).toContain("Route: none. All controllers run Quorate.");
});

test.each([
  [
    "localhost",
    [],
    false,
    "Kafka's tools, also in the steps below, use the advertised address. Correct",
  ],
  ["localhost", [COMBINED], true, "makes the quorum use the advertised address. Correct"],
  ["outside", [COMBINED], false, "If other machines cannot reach it, correct"],
])("a static voter that advertises %s is named (case %#)", (host, brokers, isBlocked, advice) => {
  const features = [{ name: "metadata.version", minSupportedVersion: 7, maxSupportedVersion: 27 }];
  const endpoint = (name: string) => ({ name: "CONTROLLER", host: name, port: 9093 });
  const registrations = [host, "c2", "c3"].map((name, index) =>
    record("registerController", {
      controllerId: index + 1,
      features,
      endPoints: [endpoint(name)],
    }),
  );
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  const directory = kafkaDirectory(1, { tail: [[...registrations, ...brokers]] });
  const replayed = { ...replay(readKafkaDirectory(directory)!, workspace), voters: [] };
  const voters = [1, 2, 3].map((id) => ({ id, endpoints: [endpoint(`c${id}`)] }));
  const cluster = { clusterId: "c", leaderId: 2, voters, laggingIds: [], replayed };
  const result = reportOf(cluster, new Map(), { to: "machines", bootstrapController: [] });
  const named = result.lines.filter((line) => line.includes("advertises"));
  expect(named).toEqual([
    expect.stringContaining(`Voter 1 is at c1:9093, but advertises ${host}:9093.`),
  ]);
  expect(named[0]).toContain(advice);
  expect(result.isBlocked).toBe(isBlocked);
});
