/** Each condition under which a restore reports that newer metadata or an old quorum may exist. */

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { readResponse } from "../../../host/network/dialer/handshake.ts";
import { type Recovery, selectSource } from "../../../host/restore/source.ts";
import { readKafkaDirectory } from "../../../host/restore/sources/kafka-directory.ts";
import type { MetadataCopy } from "../../../host/restore/sources/metadata-copy.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { MAX_SOURCE_EPOCH } from "../../../src/controller/migration/restore/takeover.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { encode } from "../../../src/protocol/codec.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { API_VERSIONS_REQUEST } from "../../../workers/machine/dial.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { uuid } from "../../unit/state/cluster-state.ts";
import { record } from "../../unit/state/records.ts";
import { CLUSTER_ID, type DirectoryOptions, END, kafkaDirectory } from "./kafka-files.ts";

const CHANGE = record("config", { resourceType: 4, resourceName: "", name: "a", value: "1" });
/** Nothing listens on this port. */
const CLOSED = 1;

function copyOf(id: number, options: DirectoryOptions = {}): MetadataCopy {
  return readKafkaDirectory(kafkaDirectory(id, options))!;
}

/** The options for a directory of a static quorum with these voters. */
function withVoters(ids: readonly number[], ...records: NewRecord[]): DirectoryOptions {
  const voters = ids.map((voterId) => ({ voterId }));
  const tail = records.map((one) => [one]);
  return { control: { type: "leaderChange", data: { leaderId: 1, voters } }, tail };
}

function recoveryWith(...runningIds: number[]): Recovery {
  return { notes: [], runningIds, assess: async () => ({ lines: [], risks: [] }) };
}

/** Selects the first copy, and compares it with the others. */
async function select(
  copies: readonly MetadataCopy[],
  options: { recovery?: Recovery; isExport?: boolean } = {},
) {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  const source = await selectSource([copies[0]!], copies, workspace, {
    ...options,
    directories: [],
  });
  const messages = Object.fromEntries(source.risks.map(({ name, message }) => [name, message]));
  // Any other test may listen on the recorded ports.
  const names = Object.keys(messages).filter((name) => name !== "source-running");
  return { ...source, messages, names };
}

async function listen(onConnection: (socket: Socket) => void = () => undefined): Promise<number> {
  const server = createServer(onConnection);
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function endPointsAt(...ports: number[]) {
  return ports.map((port) => ({
    name: "CONTROLLER",
    host: "127.0.0.1",
    port,
    securityProtocol: 0,
  }));
}

test.each<[string, DirectoryOptions]>([
  [
    "another disk",
    {
      files: { "meta.properties": `cluster.id=${CLUSTER_ID}\nnode.id=2\ndirectory.id=${uuid(9)}` },
    },
  ],
  ["an empty log", { endOffset: 0 }],
])("a controller with %s does not count towards the majority", async (_, options) => {
  const { messages } = await select([copyOf(1), copyOf(2, options)]);
  expect(messages.unverified).toContain("1 of 3 voters were read");
});

test("half of the voters do not verify a source", async () => {
  const copies = [1, 2, 3].map((id) => copyOf(id, withVoters([1, 2, 3, 4])));
  expect((await select(copies.slice(0, 2))).names).toEqual(["unverified"]);
  expect((await select(copies)).names).toEqual([]);
});

test("brokers do not verify a source if one of them is passed twice and another is missing", async () => {
  const { messages } = await select([11, 12, 12].map((id) => copyOf(id)));
  expect(messages.unverified).toContain("brokers 13 were not compared");
});

test("a cluster without brokers is not verified by its brokers", async () => {
  const tail = [11, 12, 13].map((brokerId) => [
    record("registerBroker", { brokerId, brokerEpoch: 9000n }, 3),
    record("unregisterBroker", { brokerId, brokerEpoch: 9000n }),
  ]);
  const { messages } = await select([copyOf(1, { tail })]);
  expect(messages.unverified).toContain("no broker is registered");
});

test.each<[string, DirectoryOptions, string[]]>([
  ["one more record", { tail: [[CHANGE], [CHANGE], [CHANGE]] }, ["brokers-ahead"]],
  ["fewer records, but of a later epoch", { tail: [[CHANGE]], tailEpoch: 40 }, ["brokers-ahead"]],
  ["the same records", { tail: [[CHANGE], [CHANGE]] }, []],
])("whether a broker with %s is ahead, so that numbers must jump", async (_, options, names) => {
  const voters = [1, 2].map((id) => copyOf(id, { tail: [[CHANGE], [CHANGE]] }));
  const source = await select([...voters, copyOf(11, options)]);
  expect([source.names, source.isRenumbered]).toEqual([names, names.length > 0]);
});

test("numbers jump in an unverified import and in every recovery, but never in an export", async () => {
  const sources = [
    await select([copyOf(1)]),
    await select([copyOf(1), copyOf(2)], { recovery: recoveryWith() }),
    await select([copyOf(1)], { isExport: true }),
  ];
  expect(sources.map(({ isRenumbered }) => isRenumbered)).toEqual([true, true, false]);
});

test.each([1, 2])("a source in state %i of a ZooKeeper migration is refused", async (state) => {
  const tail = [[record("zkMigrationState", { zkMigrationState: state })]];
  await expect(select([copyOf(1, { tail })])).rejects.toThrow("is migrating from ZooKeeper");
});

test("of two equal copies, Quorate's is selected, because Kafka's may lack access tokens", async () => {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  const ofKafka = copyOf(1, { tail: [[CHANGE]] });
  const tail = [[record("registerBroker", { brokerId: 14 }, 3)]];
  const ofQuorate = { ...copyOf(2, { tail }), kind: "quorate" } as const;
  for (const copies of [
    [ofKafka, ofQuorate],
    [ofQuorate, ofKafka],
  ]) {
    const { brokerIds } = await selectSource(copies, copies, workspace, { directories: [] });
    expect(brokerIds).toEqual([11, 12, 13, 14]);
  }
});

test("a copy that is only compared still counts for the epoch, authentication and the authorizer", async () => {
  const protection = { isAuthenticationRequired: true, hasAuthorizer: true };
  const other = { ...copyOf(2), highestEpoch: 77, ...protection };
  expect(await select([copyOf(1), other])).toMatchObject({
    highestEpoch: 77,
    isAuthenticationRequired: true,
    authorizer: "yes",
  });
  const exhausted = { ...other, highestEpoch: MAX_SOURCE_EPOCH + 1 };
  await expect(select([copyOf(1), exhausted])).rejects.toThrow("Unsupported epoch");
});

test("an old controller that listens is a risk, unless it is in a minority that was read", async () => {
  const port = await listen();
  const ids = [1, 2, 3, 4];
  const free = await freeTriple(ids.length);
  const registrations = ids.map((controllerId, index) => {
    const endPoints = endPointsAt(free + index, controllerId === 1 ? port : free + index);
    return record("registerController", { controllerId, endPoints });
  });
  const copies = [copyOf(1, withVoters(ids, ...registrations))];
  const riskWith = async (options = {}) =>
    (await select(copies, options)).messages["source-running"];
  const risk = expect.stringContaining(`A process listens on 127.0.0.1:${port}.`);
  expect(await riskWith()).toEqual(risk);
  expect(await riskWith({ recovery: recoveryWith(2) })).toEqual(risk);
  expect(await riskWith({ recovery: recoveryWith(1, 2) })).toBeUndefined();
  expect(await riskWith({ recovery: recoveryWith(1, 2, 3) })).toEqual(risk);
});

test("static voters that advertise the same loopback address may be running elsewhere", async () => {
  const free = await freeTriple();
  const riskWith = async (ports: readonly number[], options = {}) => {
    const registrations = ports.map((port, index) =>
      record("registerController", { controllerId: index + 1, endPoints: endPointsAt(port) }),
    );
    const copy = copyOf(1, withVoters([1, 2, 3], ...registrations));
    return (await select([copy], options)).messages["source-running"];
  };
  const risk = (ids: string) => expect.stringMatching(`^Cannot check whether controllers ${ids} `);
  expect(await riskWith([free, free, free])).toEqual(risk("1, 2, 3"));
  expect(await riskWith([free, free, free], { recovery: recoveryWith(1) })).toEqual(risk("2, 3"));
  expect(await riskWith([free, free + 1, free + 1])).toEqual(risk("2, 3"));
  expect(await riskWith([free, free + 1, free + 2])).toBeUndefined();
});

/** The end of the log in `importFromReadReplica`, after three registrations and one change. */
const COMMITTED = END.endOffset + 4;

/** Imitates a broker that has applied the log up to `endOffset`, and returns its port. */
function serveOffset(endOffset: number): Promise<number> {
  const fields = { finalizedFeaturesEpoch: BigInt(endOffset - 1) };
  const body = encode(APIS.apiVersions.response, API_VERSIONS_REQUEST.version, fields);
  return listen(async (socket) => {
    await readResponse(socket);
    socket.end(withLengthPrefix(Buffer.concat([new Uint8Array(4), body])));
  });
}

/** The brokers 11, 12 and 13 are at these ports. The copy ends with an uncommitted record. */
function importFromReadReplica(ports: readonly number[]) {
  const registrations = ports.map((port, i) => {
    const broker = { brokerId: 11 + i, brokerEpoch: BigInt(END.endOffset + i) };
    return [record("registerBroker", { ...broker, endPoints: endPointsAt(port) }, 3)];
  });
  const copy = copyOf(1, { tail: [...registrations, [CHANGE], [CHANGE]] });
  return select([{ ...copy, node: null, isFromReadReplica: true, committedEndOffset: COMMITTED }]);
}

test("the copy of a read replica is complete if no running broker has more", async () => {
  const ports = await Promise.all([COMMITTED, COMMITTED, COMMITTED - 1].map(serveOffset));
  expect(await importFromReadReplica(ports)).toMatchObject({
    names: [],
    isComplete: true,
    isRenumbered: false,
  });
});

test.each<[string, (otherPort: number) => number | Promise<number>, string]>([
  ["has more than the committed records", () => serveOffset(COMMITTED + 1), "brokers-ahead"],
  ["does not respond", () => CLOSED, "unverified"],
  ["shares its address with another", (otherPort) => otherPort, "unverified"],
  ["has not applied its own registration", () => serveOffset(END.endOffset + 2), "unverified"],
])("the copy of a read replica is not complete if a broker %s", async (_, portOf, risk) => {
  const ports = await Promise.all([COMMITTED, COMMITTED].map(serveOffset));
  expect(await importFromReadReplica([...ports, await portOf(ports[0]!)])).toMatchObject({
    names: [risk],
    isComplete: false,
    isRenumbered: true,
  });
});
