/** `--adopt` and `quorate migrate revert` on the recorded files of Apache Kafka 4.3.1. */

import { hash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readDocument } from "../../../host/controller/controller-file.ts";
import { adoptDirectory } from "../../../host/migration/adopt/adopt.ts";
import { storageOf, writeKafkaLog } from "../../../host/restore/replica-storage.ts";
import { readKafkaDirectory } from "../../../host/restore/sources/kafka-directory.ts";
import { markFormerVoter } from "../../../host/storage/data/replacement.ts";
import { databaseOf, processFolder } from "../../../host/storage/databases/controller-databases.ts";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import { holdRecord } from "../../../src/state/partitions/min-isr-hold.ts";
import { runUntil } from "../../support/command.ts";
import { OWN_RECORDS_OF_EACH_TYPE } from "../../support/own-records.ts";
import { recordedBytes } from "../../unit/state/recorded-log.ts";
import { CHECKPOINT, changeFile, END, SEGMENT, VOTERS } from "../transfer/kafka-files.ts";
import {
  apacheController,
  type Controller,
  filesOf,
  QUORUM_STATE,
  replicaIn,
  revert,
  VOTE,
  withStores,
} from "./apache-controller.ts";

const SNAPSHOT = recordedBytes("457.checkpoint.jsonl");
const FIRST_CHECKPOINT = "__cluster_metadata-0/00000000000000000033-0000000001.checkpoint";
const SNAPSHOTS = {
  [CHECKPOINT]: SNAPSHOT,
  [FIRST_CHECKPOINT]: recordedBytes("33.checkpoint.jsonl"),
};
const LOG = [...readBatches(recordedBytes("metadata.log.jsonl"))];
const SHORT = { endOffset: 33 };

function level(name: string, featureLevel: number): NewRecord {
  return { type: "featureLevel", version: 0, data: { name, featureLevel } };
}

function config(index: number): NewRecord {
  const value = "x".repeat(30_000);
  return {
    type: "config",
    version: 0,
    data: { resourceType: 4, resourceName: "", name: `n${index}`, value },
  };
}

const LARGE = Array.from({ length: 150 }, (_, index) => config(index));

/** Replaces the segment by one that begins with the batch at or after `offset`. */
function cleanLog({ metadataDirectory }: Controller, offset: number): void {
  const batches = LOG.filter(({ baseOffset }) => baseOffset >= offset);
  const name = SEGMENT.replace(
    /\d{20}/,
    String(batches[0]?.baseOffset ?? offset).padStart(20, "0"),
  );
  rmSync(join(metadataDirectory, SEGMENT));
  writeFileSync(join(metadataDirectory, name), Buffer.concat(batches.map(({ bytes }) => bytes)));
}

describe("adoption", () => {
  test.each([
    ["from offset 0", 0, 0],
    ["whose first segment begins before the oldest snapshot", 20, 33],
    ["that starts at its newest snapshot", 457, 457],
  ])(
    "and its reversal keep the identity, the vote, the snapshots and a log %s",
    async (_, offset, startOffset) => {
      const file = apacheController({ files: SNAPSHOTS });
      cleanLog(file, offset);
      const before = replicaIn(file);
      const meta = filesOf(file)["meta.properties"];
      expect(await adoptDirectory(file)).toMatchObject({
        directoryId: VOTERS[0]?.directoryId,
        epoch: 7,
        votedId: 2,
        startOffset,
        endOffset: END.endOffset,
        omission: undefined,
      });
      expect(replicaIn(file)).toEqual({ ...before, election: { ...VOTE, floor: null } });
      expect(readDocument(file).controllers.map(({ id }) => id)).toEqual([1, 2, 3]);
      await revert(file);
      expect(replicaIn(file)).toEqual(before);
      expect(filesOf(file)["meta.properties"]).toBe(meta);
      expect(() => readDocument(file)).toThrow("run `quorate controller <file> --adopt`");
    },
  );

  test("counts only the records of the snapshot as committed, so the others can be truncated", async () => {
    const file = apacheController({ files: SNAPSHOTS, tail: [[config(0)]], tailEpoch: 5 });
    await adoptDirectory(file);
    withStores(file, ({ log, state }) => {
      expect([log.committedEndOffset, log.endOffset, state.replayFrom]).toEqual([
        457,
        END.endOffset + 1,
        0,
      ]);
      log.truncate(END.endOffset);
      expect(log.lastEpoch).toBe(END.epoch);
    });
  });

  test.each([
    [
      "the vote of a static quorum has no directory id",
      '{"clusterId":"","leaderId":-1,"leaderEpoch":4,"votedId":3,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}',
      { leaderEpoch: 4, votedId: 3, votedDirectoryId: ZERO_UUID },
    ],
    [
      "an epoch below that of the log is raised",
      JSON.stringify({ ...VOTE, leaderEpoch: 0, data_version: 1 }),
      { leaderEpoch: 1 },
    ],
  ])("reads quorum-state as Apache does: %s", async (_, text, election) => {
    const file = apacheController({ ...SHORT, files: { [QUORUM_STATE]: text } });
    await adoptDirectory(file);
    expect(replicaIn(file).election).toEqual({ ...NO_ELECTION, ...election });
  });

  test("drops the incomplete batch of a killed controller", async () => {
    const file = apacheController(SHORT);
    const before = replicaIn(file);
    changeFile(join(file.metadataDirectory, SEGMENT), (bytes) =>
      Buffer.concat([bytes, bytes.subarray(0, 70)]),
    );
    await adoptDirectory(file);
    expect(replicaIn(file)).toEqual(before);
  });

  test("starts the log at the newest snapshot if an older one is damaged, and says why", async () => {
    const file = apacheController({ files: { ...SNAPSHOTS, [FIRST_CHECKPOINT]: "" } });
    cleanLog(file, 20);
    expect(await adoptDirectory(file)).toMatchObject({
      startOffset: 457,
      endOffset: END.endOffset,
      omission: expect.stringContaining("its snapshot is incomplete"),
    });
  });

  test("and its reversal keep batches of the log and of the snapshot that are larger than a row", async () => {
    const batches = [...readBatches(SNAPSHOT)];
    const footer = batches.pop()!;
    const records = LARGE.map((record) => ({ key: null, value: encodeRecord(record) }));
    const bytes = Buffer.concat([
      ...batches.map((batch) => batch.bytes),
      encodeBatch({ ...footer, control: false, records }),
      encodeBatch({ ...footer, baseOffset: footer.baseOffset + 150, records: readRecords(footer) }),
    ]);
    const file = apacheController({ files: { [CHECKPOINT]: bytes }, tail: [LARGE] });
    const contents = () => {
      const { snapshot } = readKafkaDirectory(file.metadataDirectory)!;
      const values = [...snapshot!.batches()].flatMap(readRecords).map(({ value }) => value!);
      return [replicaIn(file).log, hash("sha256", Buffer.concat(values))];
    };
    const before = contents();
    await adoptDirectory(file);
    await revert(file);
    expect(contents()).toEqual(before);
  });

  test.each<[string, () => Controller, string]>([
    [
      "a damaged vote",
      () => apacheController({ ...SHORT, files: { [QUORUM_STATE]: "{" } }),
      "the vote of this controller is unknown",
    ],
    [
      "a log that was cut off",
      () =>
        apacheController({
          ...SHORT,
          files: { "__cluster_metadata-0/leader-epoch-checkpoint": "0\n1\n2 900\n" },
        }),
      "lacks records that its other files name",
    ],
    [
      "the id of a registered broker",
      () => apacheController({}, { id: 11 }),
      "a broker or a combined node",
    ],
    [
      "partitions",
      () => apacheController({ ...SHORT, files: { "a-0/partition.metadata": "topic_id: x" } }),
      "a broker or a combined node",
    ],
    [
      "an old metadata.version",
      () => apacheController({ ...SHORT, tail: [[level("metadata.version", 19)]] }),
      "Unsupported metadata.version 3.7-IV4",
    ],
    [
      "another node id",
      () => ({ ...apacheController(SHORT), node: apacheController(SHORT, { id: 2 }).node }),
      "Stored node id 1",
    ],
  ])("refuses a directory with %s, and changes nothing", async (_, create, message) => {
    const file = create();
    const before = filesOf(file);
    await expect(adoptDirectory(file)).rejects.toThrow(message);
    expect(filesOf(file)).toEqual(before);
  });
});

describe("quorate migrate revert", () => {
  async function adopted(options: Parameters<typeof apacheController>[0] = SHORT, properties = "") {
    const file = apacheController(options, { properties });
    await adoptDirectory(file);
    return file;
  }

  test("a dry run says what is kept, needed and lost, and changes nothing", async () => {
    const file = await adopted({ files: SNAPSHOTS }, "quorate.voter.principals=1=User:ANONYMOUS");
    const before = filesOf(file);
    expect(await revert(file, {})).toEqual([
      `Controller: 1 of cluster MkU3OEVBNTcwNTJENDM2Qg, directory id ${VOTERS[0]?.directoryId}`,
      `Kept: epoch 7, vote for 2, the log from offset 0 to ${END.endOffset}, snapshot 457`,
      "Apache must support: group.version=1, kraft.version=1, metadata.version=4.0-IV3, transaction.version=2",
      "Lost: the HTTP API, the console, the metrics and the audit log of this controller",
      "Lost: its history of the metadata, and the causes of changes",
      "Lost: the stored responses for idempotency keys",
      "Lost: quorate.voter.principals: Apache lets every client with ClusterAction act as a voter",
      "This was a dry run. Stop the controller, and repeat the command with --execute.",
    ]);
    expect(filesOf(file)).toEqual(before);
  });

  test("a dry run warns that Apache ignores policies", async () => {
    const policy = OWN_RECORDS_OF_EACH_TYPE.filter(({ type }) => type === "topicPolicy");
    const file = await adopted({ ...SHORT, tail: [policy] });
    expect(await revert(file, {})).toContain(
      "Lost: topic policies (1): Apache ignores them, so protected topics can be deleted",
    );
  });

  test("refuses while the min ISR of a topic is held for a copy", async () => {
    const file = await adopted({ ...SHORT, tail: [[holdRecord("orders", 1)]] });
    const before = filesOf(file);
    await expect(revert(file, {})).rejects.toThrow("would never restore it: orders.");
    expect(filesOf(file)).toEqual(before);
    await expect(revert(file)).rejects.toThrow("would never restore it: orders.");
  });

  test("a repetition changes nothing", async () => {
    const file = await adopted();
    await revert(file);
    const before = filesOf(file);
    expect((await revert(file)).join()).toContain("is already a directory of Apache Kafka");
    expect(filesOf(file)).toEqual(before);
  });

  test("a level that the former Apache release lacks needs --apache-upgraded", async () => {
    const file = await adopted({ ...SHORT, tail: [[level("metadata.version", 33)]] });
    await expect(revert(file)).rejects.toThrow(
      "cannot start with metadata.version=4.4-IV2. Install",
    );
    await revert(file, { execute: true, apacheUpgraded: true });
    expect(readKafkaDirectory(file.metadataDirectory)?.end.endOffset).toBe(34);
  });

  test.each<[string, (file: Controller) => void, string]>([
    [
      "fetches its lost log again",
      (file) => withStores(file, ({ elections }) => elections.save({ ...VOTE, floor: END })),
      "lacks records that it has acknowledged",
    ],
    [
      "has learned that its quorum comes from an import",
      (file) => {
        const origin = { restoreId: "", snapshotId: END, epoch: 7, timestampMs: 0 };
        const restore = { ...origin, excludesFormerVoters: true } as const;
        withStores(file, ({ formats }) => formats.save({ ...formats.load()!, restore }));
      },
      "use `quorate migrate export`",
    ],
    [
      "has lost its database",
      (file) => rmSync(databaseOf(processFolder(file.metadataDirectory), 1)),
      "has no log",
    ],
    [
      "a recovery has replaced",
      (file) => markFormerVoter(file.metadataDirectory),
      "cannot start again",
    ],
  ])("refuses a controller that %s", async (_, change, message) => {
    const file = await adopted();
    change(file);
    await expect(revert(file)).rejects.toThrow(message);
    expect(readFileSync(join(file.metadataDirectory, "__cluster_metadata-0"), "utf8")).toContain(
      "Quorate",
    );
  });

  test("refuses a directory that a process without a visible id has locked", async () => {
    const file = await adopted();
    const script = `const database = new (require("node:sqlite").DatabaseSync)(process.argv[1]);
      database.exec("BEGIN EXCLUSIVE");
      setInterval(() => database, 1000);
      console.log("open");`;
    await runUntil(["-e", script, join(file.metadataDirectory, ".lock")], "open");
    await expect(revert(file)).rejects.toThrow("is in use by another process");
  });

  test("a long log is written as several segments", () => {
    const file = apacheController();
    const before = replicaIn(file);
    const copy = readKafkaDirectory(apacheController().metadataDirectory)!;
    const folder = join(file.metadataDirectory, "__cluster_metadata-0");
    rmSync(folder, { recursive: true });
    const sizeBytes = recordedBytes("metadata.log.jsonl").length;
    writeKafkaLog(file.metadataDirectory, storageOf(copy, copy, copy.election!), sizeBytes / 2.5);
    expect(readdirSync(folder).filter((name) => name.endsWith(".log"))).toHaveLength(3);
    expect(replicaIn(file)).toEqual(before);
  });
});
