/** Reading, selecting and checking copies of the metadata. */

import { readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { requireSupported } from "../../../host/restore/checks.ts";
import { readRecoverySource } from "../../../host/restore/recovery.ts";
import type { ReplayedCopy } from "../../../host/restore/replay.ts";
import { readSource, type Source } from "../../../host/restore/source.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { decodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { encodeBackupHeader } from "../../../workers/gateway/backup/backup-header.ts";
import { testFolder } from "../../support/command.ts";
import { newestLevel } from "../../support/kafka-fixtures.ts";
import { recordedBytes } from "../../unit/state/recorded-log.ts";
import {
  CHECKPOINT,
  CLUSTER_ID,
  changeFile,
  type DirectoryOptions,
  END,
  kafkaDirectory,
  SEGMENT,
  VOTERS,
} from "./kafka-files.ts";

function read(paths: readonly string[], brokers: readonly string[] = []): Promise<Source> {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  return readSource(paths, brokers, workspace);
}

const record = (type: NewRecord["type"], data = {}) => ({ type, version: 0, data }) as NewRecord;
const config = (resourceName: string, name = "retention.ms") =>
  record("config", { resourceType: 2, resourceName, name, value: "1" });
const readWithTail = (...tail: NewRecord[][]) => read([kafkaDirectory(1, { tail })]);
const risksOf = ({ risks }: Source) =>
  risks.map(({ name }) => name).filter((name) => name !== "source-running");

function recordsOf({ snapshot }: Source) {
  return [...readBatches(readFileSync(snapshot.path))]
    .flatMap((batch) => (batch.control ? [] : readRecords(batch)))
    .map(({ value }) => decodeRecord(value))
    .filter(({ type }) => type !== "noOp");
}

function addedConfigs(source: Source): string[] {
  const names = recordsOf(source).map(({ type, data }) =>
    type === "config" ? data.resourceName : "",
  );
  return names.filter((name) => name.startsWith("x-"));
}

test("the copy with the highest last epoch is selected, even if another is longer, and every quorum-state counts", async () => {
  const source = await read([
    kafkaDirectory(1, { tail: [[config("x-longer"), config("x-longer")]] }),
    join(kafkaDirectory(2, { tail: [[config("x-newer")]], tailEpoch: 40 }), "__cluster_metadata-0"),
    kafkaDirectory(3, {
      endOffset: 33,
      files: { "__cluster_metadata-0/quorum-state": '{"leaderEpoch":77}' },
    }),
  ]);
  expect(source).toMatchObject({
    highestEpoch: 77,
    snapshot: { id: { endOffset: END.endOffset + 1, epoch: 40 } },
  });
  expect(addedConfigs(source)).toEqual(["x-newer"]);
  expect(risksOf(source)).toEqual([]);
});

test("a checkpoint of Kafka with the log after it gives the same records as the whole log", async () => {
  const files = { [CHECKPOINT]: recordedBytes("457.checkpoint.jsonl") };
  expect(recordsOf(await read([kafkaDirectory(1, { files })]))).toEqual(
    recordsOf(await readWithTail()),
  );
  const { snapshot } = await read([kafkaDirectory(1, { files, endOffset: 33 })]);
  expect(snapshot.id).toEqual({ endOffset: 457, epoch: 1 });
});

test("a source is verified by a majority of distinct voters or by all brokers", async () => {
  const source = await read([kafkaDirectory(1), kafkaDirectory(1)]);
  const brokers = source.brokerIds.map((id) => kafkaDirectory(id));
  expect(risksOf(source)).toEqual(["unverified"]);
  expect(risksOf(await read(brokers.slice(1)))).toEqual(["unverified"]);
  expect(risksOf(await read(brokers))).toEqual([]);
});

test.each(["LeaderChange", "quorum-state"])(
  "the majority of a static quorum is that of the voters in %s, not of the registered controllers",
  async (origin) => {
    const readOf = (voterIds: readonly number[], readIds: readonly number[]) => {
      const voters = voterIds.map((voterId) => ({ voterId }));
      const state = JSON.stringify({ leaderEpoch: 1, currentVoters: voters });
      const options: DirectoryOptions =
        origin === "LeaderChange"
          ? { control: { type: "leaderChange", data: { leaderId: 1, voters } } }
          : {
              control: { type: "kraftVersion", data: { kRaftVersion: 0 } },
              files: { "__cluster_metadata-0/quorum-state": state },
            };
      return read(readIds.map((id) => kafkaDirectory(id, options)));
    };
    // The controllers 1 to 3 have registered.
    expect((await readOf([1, 2, 3, 4, 5], [1, 2])).risks[0]?.message).toContain(
      "2 of 5 voters were read",
    );
    expect((await readOf([3, 4, 5], [1, 2])).risks[0]?.message).toContain(
      "0 of 3 voters were read",
    );
    const single = await readOf([2], [2]);
    expect([risksOf(single), single.controllers.map(({ id }) => id)]).toEqual([[], [2]]);
    expect(risksOf(await readOf([], [1, 2]))).toEqual([]);
  },
);

test("a broker with newer metadata and with a partition of an unknown topic is reported", async () => {
  const files = { "new-0/partition.metadata": `version: 0\ntopic_id: ${CLUSTER_ID}` };
  const broker = kafkaDirectory(11, { tail: [[config("x-a")]], files });
  const source = await read([kafkaDirectory(1), kafkaDirectory(2)], [broker]);
  expect(risksOf(source)).toEqual(["brokers-ahead", "data-loss"]);
  expect(source.risks[1]?.message).toContain("new-0 on broker 11.");
});

test.each([
  ["CONTROLPLANE", 0],
  ["CONTROLLER", 1],
])(
  "the controller listener %s with security protocol %i is reported",
  async (name, securityProtocol) => {
    const endPoints = [{ name, host: "h", port: 1, securityProtocol }];
    const source = await readWithTail([
      record("registerController", { controllerId: 1, endPoints }),
    ]);
    expect(risksOf(source)).toEqual(["unverified", "listener"]);
  },
);

test("a transaction over several batches counts only if it has ended, and an open one moves the snapshot beyond the log", async () => {
  const begin = record("beginTransaction");
  const source = await readWithTail(
    [begin, config("x-ended")],
    [record("endTransaction"), begin, config("x-aborted")],
    [record("abortTransaction"), begin, config("x-open")],
  );
  expect(addedConfigs(source)).toEqual(["x-ended"]);
  expect(source.snapshot.id).toEqual({ ...END, endOffset: END.endOffset + 9 });
});

test("the snapshot of a verified import has no former controllers, has the configs that brokers have, and skips a billion producer ids", async () => {
  const batch = [
    config("x-old", "removed.config"),
    record("producerIds", { nextProducerId: 5000n }),
    record("removeAccessToken", { tokenId: "not in Kafka's snapshot" }),
  ];
  const source = await read([kafkaDirectory(1, { tail: [batch] }), kafkaDirectory(2)]);
  const records = recordsOf(source).filter(
    ({ type }) => type === "registerController" || type === "producerIds",
  );
  expect(records).toMatchObject([{ data: { nextProducerId: 1_000_005_000n } }]);
  expect(addedConfigs(source)).toEqual(["x-old"]);
  expect(source.lines).toContain(
    "Note: Kafka 4 no longer has these topic configs: removed.config of x-old. They stay for older brokers, and can only be deleted.",
  );
});

const NEWEST = newestLevel();

test.each([
  [
    `Unsupported metadata.version of a release after ${NEWEST.name}. Allowed: 3.9-IV0 to ${NEWEST.name}. Update Quorate, or try to lower the level with kafka-features.sh.`,
    record("featureLevel", { name: "metadata.version", featureLevel: NEWEST.level + 1 }),
  ],
  [
    `Unsupported metadata.version 3.6-IV2. Allowed: 3.9-IV0 to ${NEWEST.name}. Run Kafka 3.9.1 or later on all nodes, and then \`kafka-features.sh --bootstrap-server <broker> upgrade --metadata 3.9\``,
    record("featureLevel", { name: "metadata.version", featureLevel: 14 }),
  ],
  [
    "it comes from a release before Kafka 3.3. Run Kafka 3.9.1 or later",
    record("featureLevel", { name: "metadata.version", featureLevel: 0 }),
  ],
  ["Unsupported new.version=1.", record("featureLevel", { name: "new.version", featureLevel: 1 })],
  ["The source is migrating from ZooKeeper.", record("zkMigrationState", { zkMigrationState: 1 })],
  ["Cannot change broker 99: unknown", record("unregisterBroker", { brokerId: 99 })],
])("a source is refused with: %s", async (message, refused) => {
  await expect(readWithTail([refused])).rejects.toThrow(message);
});

test("a record of an unknown type is refused as that of a newer build", async () => {
  const path = kafkaDirectory(1);
  const records = [{ key: null, value: Uint8Array.of(1, 120, 0, 0) }];
  const header = {
    baseOffset: END.endOffset,
    leaderEpoch: END.epoch,
    timestampMs: 1,
    control: false,
  };
  changeFile(join(path, SEGMENT), (bytes) =>
    Buffer.concat([bytes, encodeBatch({ ...header, records })]),
  );
  await expect(read([path])).rejects.toThrow(
    "a metadata record of type 120 was written by a newer build. It is not damaged. Update Quorate, and repeat the command.",
  );
});

const topic = (name: string) => record("topic", { name, topicId: CLUSTER_ID });
const partition = (replicas: number[]) =>
  record("partition", {
    topicId: CLUSTER_ID,
    partitionId: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    replicas,
    isr: replicas,
    leader: replicas[0] ?? -1,
  });

test.each([
  ["Topic name is invalid: '../../x' contains", [topic("../../x"), partition([1])]],
  ["Topic name is invalid: ' x' contains", [topic(" x"), partition([1])]],
  ["Topic name is invalid: the empty string", [topic(""), partition([1])]],
  ["Invalid replicas of partition 0", [topic("x"), partition([])]],
  ["Allowed: at least one, without duplicates.", [topic("x"), partition([1, 1])]],
])("a source with an invalid topic is refused with: %s", async (message, records) => {
  await expect(readWithTail(records)).rejects.toThrow(message);
});

test.each([
  ["incomplete", (bytes: Buffer) => bytes.subarray(0, -5)],
  [
    "followed by zeros",
    (bytes: Buffer) => Buffer.concat([bytes.subarray(0, -5), Buffer.alloc(99)]),
  ],
])("a torn last batch that is %s is ignored", async (_, change) => {
  const path = kafkaDirectory(1, { tail: [[config("x-torn")]] });
  changeFile(join(path, SEGMENT), change);
  expect((await read([path])).snapshot.id).toEqual(END);
});

test("damage inside the log, a gap, an incomplete checkpoint and another cluster are refused", async () => {
  const [damaged, gap] = [
    kafkaDirectory(1),
    kafkaDirectory(1, { endOffset: END.endOffset + 1, tail: [[config("x-a")]] }),
  ];
  changeFile(join(damaged, SEGMENT), (bytes) => bytes.fill(7, 100, 104));
  await expect(read([damaged])).rejects.toThrow("the batch at byte 0 is invalid");
  await expect(read([gap])).rejects.toThrow(`does not continue end offset ${END.endOffset}`);
  const cut = { [CHECKPOINT]: recordedBytes("457.checkpoint.jsonl").subarray(0, -1) };
  await expect(read([kafkaDirectory(1, { files: cut })])).rejects.toThrow(
    "its snapshot is incomplete",
  );
  const files = { "meta.properties": `node.id=2\ncluster.id=${"B".repeat(21)}A` };
  await expect(read([kafkaDirectory(1), kafkaDirectory(2, { files })])).rejects.toThrow(
    "belongs to cluster BBB",
  );
  renameSync(join(gap, "meta.properties"), join(gap, "moved"));
  await expect(read([gap])).rejects.toThrow("Copy that file too.");
});

test("the directory of a broker that came from ZooKeeper is read", async () => {
  const files = {
    "meta.properties": `version=0\nbroker.id=11\ncluster.id=${CLUSTER_ID}\n`,
    "new-0/partition.metadata": `version: 0\ntopic_id: ${CLUSTER_ID}`,
  };
  const { risks } = await read(
    [kafkaDirectory(1), kafkaDirectory(2)],
    [kafkaDirectory(11, { files })],
  );
  expect(risks[0]?.message).toContain("new-0 on broker 11.");
});

const inFolder = (name: string) => `__cluster_metadata-0/${name}`;
const named = (offset: number, kind: string) => `${String(offset).padStart(20, "0")}.${kind}`;
const WITH_CHECKPOINT = { [CHECKPOINT]: recordedBytes("457.checkpoint.jsonl") };

test.each([
  ["it has no .log file", WITH_CHECKPOINT],
  ["its .log files end before its checkpoint", { ...WITH_CHECKPOINT, [SEGMENT]: "" }],
  [
    "leader-epoch-checkpoint names offset 9000",
    { [inFolder("leader-epoch-checkpoint")]: "0\n2\n1 0\n70 9000\n" },
  ],
  [
    `it lacks the records that belong to ${named(END.endOffset, "index")}`,
    { [inFolder(named(END.endOffset, "index"))]: "" },
  ],
  [
    `it lacks the records that belong to ${named(9000, "snapshot")}`,
    { [inFolder(named(9000, "snapshot"))]: "" },
  ],
])("a copy does not count towards the majority if %s", async (reason, files) => {
  const incomplete = kafkaDirectory(2, { files });
  if (files === WITH_CHECKPOINT) rmSync(join(incomplete, SEGMENT));
  const source = await read([kafkaDirectory(1), incomplete]);
  expect(risksOf(source)).toEqual(["unverified"]);
  expect(source.lines.join()).toContain(`is incomplete, and does not count as read: ${reason}`);
});

test("a copy counts with the files that Kafka writes at the end of a complete log", async () => {
  const atTheEnd = ["log", "index", "snapshot"].map((kind) => [
    inFolder(named(END.endOffset, kind)),
    "",
  ]);
  const files = {
    ...Object.fromEntries(atTheEnd),
    [inFolder("leader-epoch-checkpoint")]: `0\n2\n1 0\n70 ${END.endOffset}\n`,
  };
  const source = await read([kafkaDirectory(1), kafkaDirectory(2, { files })]);
  expect([risksOf(source), source.highestEpoch]).toEqual([[], 70]);
});

test.each([
  ["an empty checkpoint", CHECKPOINT, () => new Uint8Array(0), "its snapshot is incomplete."],
  [
    "a changed byte",
    SEGMENT,
    (bytes: Buffer) => bytes.fill(7, 100, 104),
    "the batch at byte 0 is invalid.",
  ],
])(
  "a copy with %s is left out with a note, and does not count",
  async (_, file, change, reason) => {
    const damaged = kafkaDirectory(1, { files: WITH_CHECKPOINT });
    changeFile(join(damaged, file), change);
    const source = await read([damaged, kafkaDirectory(2), kafkaDirectory(3)]);
    expect([source.snapshot.id, risksOf(source)]).toEqual([END, []]);
    expect(source.lines.filter((line) => line.startsWith("Note: The copy"))).toEqual([
      expect.stringContaining(`${join(damaged, file)} is damaged: ${reason}`),
    ]);
    expect(risksOf(await read([damaged, kafkaDirectory(2)]))).toEqual(["unverified"]);
  },
);

test("a damaged quorum-state is ignored with a note, and a damaged broker is not skipped silently", async () => {
  const source = await read([kafkaDirectory(1, { files: { [inFolder("quorum-state")]: "" } })]);
  expect(source.lines.join()).toContain("quorum-state is ignored: it has no leaderEpoch.");
  const broker = kafkaDirectory(11);
  changeFile(join(broker, SEGMENT), (bytes) => bytes.fill(7, 100, 104));
  await expect(read([kafkaDirectory(1)], [broker])).rejects.toThrow(
    "To continue without comparing it, leave it out.",
  );
});

test("the plan names the configs that would make later changes fail", async () => {
  const setting = (resourceType: number, resourceName: string, name: string, value: string) =>
    record("config", { resourceType, resourceName, name, value });
  const source = await readWithTail([
    topic("x"),
    partition([1]),
    setting(2, "x", "segment.bytes", "100000"),
    setting(2, "x", "remote.storage.enable", "true"),
    setting(16, "m", "interval.ms", "1"),
  ]);
  expect(source.lines.filter((line) => line.includes("configs"))).toMatchInlineSnapshot(`
    [
      "Note: The topics x use tiered storage. Their configs can only change if the controllers have remote.log.storage.system.enable=true.",
      "Note: The next change of the configs of the topics x is refused unless it corrects this: Invalid value 100000 for configuration segment.bytes: Value must be at least 1048576.",
      "Note: The next change of the configs of the client metrics m is refused unless it corrects this: Invalid value 1 for interval.ms, interval must be between 100 and 3600000 (1 hour).",
    ]
  `);
});

test("a controller whose host contains a line break is refused", () => {
  const voters = VOTERS.map((voter) => ({
    ...voter,
    endpoints: [{ name: "CONTROLLER", host: "a\nb=c", port: 1 }],
  }));
  const replayed = { voters } as unknown as ReplayedCopy;
  expect(() => requireSupported(replayed)).toThrow("Invalid host of controller 1.");
});

test.each([{ timestamp_ms: 1e300 }, { end_offset: 2 ** 46 + 1 }])(
  "a backup with %j is refused",
  async (field) => {
    const valid = {
      cluster_id: CLUSTER_ID,
      end_offset: 1,
      epoch: 1,
      size_bytes: 0,
      timestamp_ms: 1,
    };
    const backup = encodeBackupHeader({ ...valid, is_authentication_required: false, ...field });
    await expect(read([join(kafkaDirectory(1, { files: { backup } }), "backup")])).rejects.toThrow(
      "is not a Quorate backup",
    );
  },
);

test("a recovery notes the empty folder of a dead broker, and has the same risks as without it", async () => {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  const recover = (...paths: string[]) =>
    readRecoverySource(
      { paths, replaced: null, file: null, clientOf: () => expect.unreachable() },
      workspace,
    );
  const [broker, empty] = [kafkaDirectory(11), testFolder()];
  const source = await recover(broker, empty);
  expect(source.lines).toContain(
    `Note: ${empty} is empty. If that broker still has its disk, collect its files again.`,
  );
  expect(risksOf(source)).toEqual(risksOf(await recover(broker)));
});
