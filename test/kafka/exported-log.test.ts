/** Kafka's own tools read the exported log, with every type of record that Quorate's APIs write. */

import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { downloadSnapshot } from "../../cli/quorum/snapshot.ts";
import { BROKER_FEATURES } from "../../host/local/demo/broker-features.ts";
import { shellOn } from "../harness/kafka/metadata-shell.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk } from "../harness/kafka/tools.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { Quorate } from "../harness/quorate.ts";
import {
  type Chosen,
  EVERY_RECORD_PROPERTIES,
  idOf,
  writeEveryRecord,
} from "../support/every-record.ts";
import { exportLog } from "../support/export-log.ts";
import { readMetadataLog } from "../support/metadata-log.ts";
import { type Printed, printedRecords } from "./printed-records.ts";

const ALICE = { owner: "User:alice", requester: "User:alice", renewers: ["User:bob"] };
const SCRAM = {
  mechanism: 1,
  salt: "AQID",
  storedKey: "GtLpyI6j6Ao7WJIybughIWcRlg4gdeLuD7KvRlS0+W4=",
  serverKey: "p7SKfng/8xN8+R0XmIh/Y+No1mzIJVIp0003IJMExn0=",
  iterations: 4096,
};
/** DirectoryId.UNASSIGNED: a broker with two directories chooses one for the replica. */
const ANYWHERE = "AAAAAAAAAAAAAAAAAAAAAQ";
const OUR_FEATURES = [
  { name: "eligible.leader.replicas.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: "group.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: "kraft.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: "metadata.version", minSupportedVersion: 21, maxSupportedVersion: 33 },
  { name: "share.version", minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: "streams.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: "transaction.version", minSupportedVersion: 0, maxSupportedVersion: 2 },
];

const folder = makeTestFolder("exported-log");
let quorate: Quorate;
let chosen: Chosen;
let file = "";
let dump = "";
let printed: readonly Printed[] = [];

/**
 * Writes and exports the records on a new quorum. False if a second election has interrupted that
 * or added records.
 */
async function exportFromOneLeader(): Promise<boolean> {
  quorate = await Quorate.startInOneProcess({
    release: "4.3",
    properties: { ...EVERY_RECORD_PROPERTIES, ...KEEPS_LEADER },
  });
  const hasOneLeader = async (): Promise<boolean> =>
    (await readMetadataLog(quorate)).filter(({ type }) => type === "LEADER_CHANGE").length === 1;
  const client = await quorate.connect();
  try {
    chosen = await writeEveryRecord(client, quorate.clusterId);
    file = await exportLog(quorate, folder.path);
  } catch (error) {
    if (await hasOneLeader()) throw error;
  } finally {
    client.close();
  }
  return hasOneLeader();
}

beforeAll(async () => {
  while (!(await exportFromOneLeader())) await quorate.close();
  dump = await runToolOk("DumpLogSegments", ["--cluster-metadata-decoder", "--files", file]);
  printed = printedRecords(dump);
});

afterAll(async () => {
  await quorate?.close();
  folder.remove();
});

/** The records of a type in log order: version and data. */
function of(type: string): (readonly [version: number, data: Printed["data"]])[] {
  return printed
    .filter((record) => record.type === type)
    .map(({ version, data }) => [version, data]);
}

function epochOf(brokerId: number): number {
  return chosen.brokerEpochs.get(brokerId) ?? -1;
}

/** The data of an ACL without its random id. */
function withoutId([version, { id: _, ...rest }]: ReturnType<typeof of>[number]) {
  return [version, rest];
}

test("DumpLogSegments finds every batch valid and prints every record in the log", async () => {
  const ours = await readMetadataLog(quorate);
  const data = ours.filter(({ control }) => !control);
  expect(printed.map(({ type }) => type)).toEqual(
    data.map(({ type }) => (type === "KEPT_PROPERTIES_RECORD" ? "NO_OP_RECORD" : type)),
  );
  expect(printed.map(({ version }) => version)).toEqual(data.map(({ version }) => version));
  const batches = dump.match(/^baseOffset: .*$/gm) ?? [];
  expect(batches.length).toBeGreaterThan(25);
  expect(batches.filter((line) => !line.endsWith("isvalid: true"))).toEqual([]);
  expect(dump).toContain('LeaderChange: {"version":0,"leaderId":');
  expect(dump).toContain('KRaftVersion {"version":0,"kRaftVersion":1}');
  expect(dump).toContain('KRaftVoters {"version":0,"voters":[{"voterId":1,');
});

test("DumpLogSegments prints the bootstrap records: feature levels and controllers", () => {
  const begin = printed.findIndex(({ type }) => type === "BEGIN_TRANSACTION_RECORD");
  const end = printed.findIndex(({ type }) => type === "END_TRANSACTION_RECORD");
  const level = (name: string, featureLevel: number) => [
    "FEATURE_LEVEL_RECORD",
    { name, featureLevel },
  ];
  expect(printed.slice(begin, end + 1).map(({ type, data }) => [type, data])).toEqual([
    ["BEGIN_TRANSACTION_RECORD", { name: "Bootstrap records" }],
    level("metadata.version", 30),
    level("eligible.leader.replicas.version", 1),
    level("group.version", 1),
    level("share.version", 1),
    level("streams.version", 1),
    level("transaction.version", 2),
    [
      "CONFIG_RECORD",
      { resourceType: 4, resourceName: "", name: "min.insync.replicas", value: "2" },
    ],
    ["END_TRANSACTION_RECORD", {}],
  ]);
  expect(of("FEATURE_LEVEL_RECORD").at(-1)).toEqual([
    0,
    { name: "share.version", featureLevel: 0 },
  ]);
  // One is empty. The tool skips the kept properties in another, and a batch's cause in four.
  expect(of("NO_OP_RECORD")).toEqual(Array(6).fill([0, {}]));
  // The controllers register in any order.
  const registered = of("REGISTER_CONTROLLER_RECORD")
    .toSorted(([, a], [, b]) => Number(a.controllerId) - Number(b.controllerId))
    .map(([version, { incarnationId: _, ...rest }]) => [version, rest]);
  expect(registered).toEqual(
    quorate.controllers.map(({ id, kafkaPort }) => [
      0,
      {
        controllerId: id,
        zkMigrationReady: false,
        endPoints: [
          { name: "CONTROLLER", host: "127.0.0.1", port: kafkaPort, securityProtocol: 0 },
        ],
        features: OUR_FEATURES,
      },
    ]),
  );
});

test("DumpLogSegments prints the records of brokers", () => {
  expect(of("REGISTER_BROKER_RECORD")).toEqual(
    [11, 12, 13].map((brokerId) => [
      4,
      {
        brokerId,
        isMigratingZkBroker: false,
        incarnationId: idOf(brokerId, 3),
        brokerEpoch: epochOf(brokerId),
        endPoints: [
          { name: "PLAINTEXT", host: "127.0.0.1", port: 9000 + brokerId, securityProtocol: 0 },
        ],
        features: BROKER_FEATURES,
        rack: `rack-${brokerId}`,
        fenced: true,
        inControlledShutdown: false,
        logDirs: [idOf(brokerId, 1), idOf(brokerId, 2)],
      },
    ]),
  );
  const unfenced = (brokerId: number) => [
    0,
    { brokerId, brokerEpoch: epochOf(brokerId), fenced: -1 },
  ];
  const leaving = { brokerId: 13, brokerEpoch: epochOf(13) };
  expect(of("BROKER_REGISTRATION_CHANGE_RECORD")).toEqual([
    unfenced(11),
    unfenced(12),
    unfenced(13),
    [3, { ...leaving, cordonedLogDirs: [idOf(13, 2)] }],
    [2, { ...leaving, logDirs: [idOf(13, 1)] }],
    [1, { ...leaving, inControlledShutdown: 1 }],
  ]);
  expect(of("UNREGISTER_BROKER_RECORD")).toEqual([[0, leaving]]);
  expect(of("PRODUCER_IDS_RECORD")).toEqual([
    [0, { brokerId: 11, brokerEpoch: epochOf(11), nextProducerId: 1000 }],
  ]);
});

test("DumpLogSegments prints the records of topics and their configs", () => {
  const { keptId, goneId } = chosen;
  expect(of("TOPIC_RECORD")).toEqual([
    [0, { name: "kept", topicId: keptId }],
    [0, { name: "gone", topicId: goneId }],
  ]);
  const partitions = of("PARTITION_RECORD");
  expect(partitions[0]).toEqual([
    2,
    {
      partitionId: 0,
      topicId: keptId,
      replicas: [11, 12],
      isr: [11, 12],
      removingReplicas: [],
      addingReplicas: [],
      leader: 11,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: [ANYWHERE, ANYWHERE],
    },
  ]);
  expect(partitions.map(([, { topicId }]) => topicId)).toEqual([keptId, keptId, goneId]);
  expect(of("PARTITION_CHANGE_RECORD")).toEqual([
    [2, { partitionId: 0, topicId: keptId, isr: [11], eligibleLeaderReplicas: [12] }],
    [2, { partitionId: 1, topicId: keptId, isr: [11], leader: 11 }],
  ]);
  // One when the topic is created with its own min.insync.replicas, one when that is changed.
  const cleared = [0, { topicName: "kept" }];
  expect(of("CLEAR_ELR_RECORD")).toEqual([cleared, cleared]);
  expect(of("REMOVE_TOPIC_RECORD")).toEqual([[0, { topicId: goneId }]]);
  const config = (resourceType: number, name: string, value: string | null) => [
    0,
    { resourceType, resourceName: resourceType === 2 ? "kept" : "", name, value },
  ];
  expect(of("CONFIG_RECORD")).toEqual([
    config(4, "min.insync.replicas", "2"),
    config(2, "min.insync.replicas", "2"),
    config(2, "retention.ms", "1000"),
    config(2, "retention.ms", null),
    config(2, "min.insync.replicas", "1"),
    config(4, "log.retention.ms", "1000"),
  ]);
});

test("DumpLogSegments prints quotas, ACLs, SCRAM credentials and delegation tokens", () => {
  const entity = [{ entityType: "user", entityName: "alice" }];
  expect(of("CLIENT_QUOTA_RECORD")).toEqual([
    [0, { entity, key: "request_percentage", value: 12.5, remove: false }],
  ]);
  const acl = { resourceType: 2, patternType: 3, principal: "User:alice", host: "*" };
  const acls = of("ACCESS_CONTROL_ENTRY_RECORD");
  expect(acls.map(withoutId)).toEqual([
    [0, { ...acl, resourceName: "kept", operation: 3, permissionType: 3 }],
    [0, { ...acl, resourceName: "gone", operation: 3, permissionType: 3 }],
  ]);
  expect(of("REMOVE_ACCESS_CONTROL_ENTRY_RECORD")).toEqual([[0, { id: acls[1]?.[1].id }]]);
  expect(of("USER_SCRAM_CREDENTIAL_RECORD")).toEqual([
    [0, { name: "alice", ...SCRAM }],
    [0, { name: "bob", ...SCRAM }],
  ]);
  expect(of("REMOVE_USER_SCRAM_CREDENTIAL_RECORD")).toEqual([[0, { name: "bob", mechanism: 1 }]]);
  const { token } = chosen;
  const tokens = of("DELEGATION_TOKEN_RECORD");
  expect(tokens[0]).toEqual([
    0,
    {
      ...ALICE,
      issueTimestamp: Number(token.issueTimestampMs),
      maxTimestamp: Number(token.maxTimestampMs),
      expirationTimestamp: Number(token.expiryTimestampMs),
      tokenId: token.tokenId,
    },
  ]);
  const { expiredTokenId: tokenId } = chosen;
  expect(tokens.map(([, data]) => data.tokenId)).toEqual([token.tokenId, tokenId]);
  expect(of("REMOVE_DELEGATION_TOKEN_RECORD")).toEqual([[0, { tokenId }]]);
});

test("every type of record that a 4.3 cluster writes has been printed", () => {
  expect([...new Set(printed.map(({ type }) => type))].sort()).toEqual([
    "ACCESS_CONTROL_ENTRY_RECORD",
    "BEGIN_TRANSACTION_RECORD",
    "BROKER_REGISTRATION_CHANGE_RECORD",
    "CLEAR_ELR_RECORD",
    "CLIENT_QUOTA_RECORD",
    "CONFIG_RECORD",
    "DELEGATION_TOKEN_RECORD",
    "END_TRANSACTION_RECORD",
    "FEATURE_LEVEL_RECORD",
    "NO_OP_RECORD",
    "PARTITION_CHANGE_RECORD",
    "PARTITION_RECORD",
    "PRODUCER_IDS_RECORD",
    "REGISTER_BROKER_RECORD",
    "REGISTER_CONTROLLER_RECORD",
    "REMOVE_ACCESS_CONTROL_ENTRY_RECORD",
    "REMOVE_DELEGATION_TOKEN_RECORD",
    "REMOVE_TOPIC_RECORD",
    "REMOVE_USER_SCRAM_CREDENTIAL_RECORD",
    "TOPIC_RECORD",
    "UNREGISTER_BROKER_RECORD",
    "USER_SCRAM_CREDENTIAL_RECORD",
  ]);
});

/** MetadataShell can run its command on the image of a part of the file. */
const UNTIL_LOADED = { timeout: 60_000 };

test("DumpLogSegments and MetadataShell read a snapshot, and its image is that of the log", async () => {
  await quorate.client().snapshots.create();
  const [snapshot = ""] = (await downloadSnapshot(quorate.client(), undefined, folder.path)).lines;
  const dumped = await runToolOk("DumpLogSegments", [
    "--cluster-metadata-decoder",
    "--files",
    snapshot,
  ]);
  expect(dumped.match(/isvalid: \w+|SnapshotHeader|KRaftVoters|SnapshotFooter|Error/g)).toEqual([
    ...["isvalid: true", "SnapshotHeader", "KRaftVoters"],
    ...["isvalid: true", "isvalid: true", "SnapshotFooter"],
  ]);
  const sections =
    "acls clientQuotas cluster configs delegationToken features producerIds scram topics";
  const tree = ["tree", ...sections.split(" ").map((name) => `/image/${name}`)];
  const compare = async () => expect(await shellOn(snapshot, tree)).toBe(await shellOn(file, tree));
  await vi.waitFor(compare, UNTIL_LOADED);
});

/** The lines of the output, for `expect.poll`. */
function shell(...command: readonly string[]): () => Promise<string[]> {
  return async () => (await shellOn(file, command)).split("\n");
}

test("MetadataShell shows the state after the whole log", async () => {
  const { keptId, token } = chosen;
  await expect
    .poll(shell("find", "/image/topics/byName"), UNTIL_LOADED)
    .toEqual(
      ["", "/kept", "/kept/0", "/kept/1", "/kept/id", "/kept/name"].map(
        (path) => `/image/topics/byName${path}`,
      ),
    );
  const shown = shell(
    "cat",
    "/image/features/metadataVersion",
    "/image/features/finalized_eligible.leader.replicas.version",
    "/image/topics/byName/kept/id",
    "/image/topics/byName/kept/0",
    "/image/cluster/brokers/12",
    "/image/configs/TOPIC:kept/min.insync.replicas",
    "/image/configs/BROKER/log.retention.ms",
    "/image/producerIds/nextProducerId",
    "/image/scram/SCRAM-SHA-256/alice",
    `/image/delegationToken/${token.tokenId}`,
  );
  const times = `issueTimestamp=${token.issueTimestampMs}, maxTimestamp=${token.maxTimestampMs})`;
  await expect
    .poll(shown, UNTIL_LOADED)
    .toEqual([
      "Optional[4.3-IV0]",
      "1",
      keptId,
      `PartitionRegistration(replicas=[11, 12], directories=[${ANYWHERE}, ${ANYWHERE}], isr=[11], removingReplicas=[], addingReplicas=[], elr=[], lastKnownElr=[], leader=11, leaderRecoveryState=RECOVERED, leaderEpoch=0, partitionEpoch=2)`,
      `BrokerRegistration(id=12, epoch=${epochOf(12)}, incarnationId=${idOf(12, 3)}, listeners=[Endpoint(listenerName='PLAINTEXT', securityProtocol=PLAINTEXT, host='127.0.0.1', port=9012)], supportedFeatures={eligible.leader.replicas.version: 0-1, group.version: 0-1, kraft.version: 0-1, metadata.version: 7-33, share.version: 0-2, streams.version: 0-1, transaction.version: 0-2}, rack=Optional[rack-12], fenced=false, inControlledShutdown=false, isMigratingZkBroker=false, directories=[${idOf(12, 1)}, ${idOf(12, 2)}], cordonedDirectories=null)`,
      "1",
      "1000",
      "1000",
      "ScramCredentialData(salt=010203, storedKey=1ad2e9c88ea3e80a3b5892326ee821216711960e2075e2ee0fb2af4654b4f96e, serverKey=a7b48a7e783ff3137cf91d1798887f63e368d66cc8255229d34d37209304c67d, iterations=4096)",
      `DelegationTokenDatatokenId=${token.tokenId}(owner=User:alice(tokenRequester=User:alice(renewers=User:bob, ${times}, expiryTimestamp=${token.expiryTimestampMs}`,
    ]);
});
