/**
 * When a recovery from the directory of a broker keeps the topic policies, and what its plan says
 * otherwise.
 */

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstTokenRecord } from "../../../src/controller/active/activation.ts";
import { snapshotName } from "../../../src/controller/call-data/snapshots.ts";
import { keptRecord } from "../../../src/controller/config/kept-properties.ts";
import { encodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { encodeBackupHeader } from "../../../workers/gateway/backup/backup-header.ts";
import { testFolder } from "../../support/command.ts";
import { recordedBytes } from "../../unit/state/recorded-log.ts";
import {
  CHECKPOINT,
  CLUSTER_ID,
  END,
  execute,
  kafkaDirectory,
  planOf,
  SEGMENT,
} from "./kafka-files.ts";

const POLICY: NewRecord = {
  type: "topicPolicy",
  version: 0,
  data: {
    name: "keep",
    patternType: "PREFIXED",
    pattern: "",
    action: "block",
    deletionProtection: true,
    bounds: [],
    namePrefixes: [],
  },
};
const OF_KAFKA = recordedBytes("457.checkpoint.jsonl");
const KEPT = [expect.stringMatching(/^Note: The copy has topic policies \(1\)/)];

/** The recorded snapshot, with the policy before its footer. */
function ofQuorate(): Buffer {
  const batches = [...readBatches(OF_KAFKA)];
  const footer = batches.pop()!;
  const { baseOffset, leaderEpoch, timestampMs } = footer;
  const shared = { leaderEpoch, timestampMs };
  const records = [{ key: null, value: encodeRecord(POLICY) }];
  return Buffer.concat([
    ...batches.map(({ bytes }) => bytes),
    encodeBatch({ ...shared, baseOffset, control: false, records }),
    encodeBatch({
      ...shared,
      baseOffset: baseOffset + 1,
      control: true,
      records: readRecords(footer),
    }),
  ]);
}

function backupAt(endOffset: number, epoch = 1, properties: string[] = []): string {
  const snapshot = ofQuorate();
  const header = encodeBackupHeader({
    cluster_id: CLUSTER_ID,
    end_offset: endOffset,
    epoch,
    size_bytes: snapshot.length,
    timestamp_ms: 1,
    is_authentication_required: true,
    properties,
  });
  const path = join(testFolder(), "backup");
  writeFileSync(path, Buffer.concat([header, snapshot]));
  return path;
}

/** A broker whose log begins with the last batch that its snapshot contains. */
function cleanedBroker(snapshot: Uint8Array): string {
  const root = kafkaDirectory(11, { files: { [CHECKPOINT]: snapshot } });
  const segment = join(root, SEGMENT);
  const all = [...readBatches(new Uint8Array(readFileSync(segment)))];
  const kept = all.filter(({ lastOffset }) => lastOffset >= 456);
  writeFileSync(segment, Buffer.concat(kept.map(({ bytes }) => bytes)));
  renameSync(segment, segment.replace("000.log", `${kept[0]?.baseOffset}.log`));
  return root;
}

async function policyLines(...paths: string[]): Promise<string[]> {
  return (await planOf(paths)).lines.filter((line) => line.includes("topic polic"));
}

test("the log of a broker is replayed on a backup that it continues", async () => {
  expect(await policyLines(cleanedBroker(OF_KAFKA), backupAt(457))).toEqual(KEPT);
});

test("a snapshot that the broker has fetched from Quorate loses nothing", async () => {
  expect(await policyLines(cleanedBroker(ofQuorate()))).toEqual(KEPT);
});

test("a broker that still has its whole log needs no backup", async () => {
  const name = snapshotName({ ...END, endOffset: END.endOffset + 1 });
  const files = { [`__cluster_metadata-0/${name}`]: OF_KAFKA };
  expect(await policyLines(kafkaDirectory(11, { tail: [[POLICY]], files }))).toEqual(KEPT);
});

test.each([
  ["ends before the log of the broker", 400, 1],
  ["has another history", 457, 0],
])("the policies of a backup that %s are named, and stop the recovery", async (_, end, epoch) => {
  const backup = backupAt(end, epoch);
  const { lines, error } = await planOf([cleanedBroker(OF_KAFKA), backup]);
  expect(lines).toContain(`Lost: the topic policies keep, which ${backup} has.`);
  expect(error).toMatch(/--accept unprotected$/);
});

test("without a backup, the tokens and policies that may be lost stop the recovery", async () => {
  const { lines, error } = await planOf([cleanedBroker(OF_KAFKA)]);
  expect(lines.filter((line) => line.includes("topic polic"))).toEqual([
    "Risk unprotected: Any access token, topic policy or kept property that was set before offset 457 is lost. The snapshot of a broker omits them, and no other source reaches its log. Pass a newer backup, or set them again after the recovery.",
  ]);
  expect(error).toMatch(/--accept unprotected$/);
});

test("the log of a broker has the kept properties, and an older backup does not undo them", async () => {
  const record = keptRecord({ values: { "delete.topic.enable": "false" }, removalMs: 0 });
  const backup = backupAt(457, 1, ["delete.topic.enable=true"]);
  const { lines } = await planOf([kafkaDirectory(11, { tail: [[record]] }), backup]);
  expect(lines).toContain("Properties: delete.topic.enable=false");
});

test("a recovery from brokers asks before it serves an administrator's cluster without tokens", async () => {
  const token = { tokenId: "AbCdEfGhIjK_", principal: "User:admin", secretHash: "00".repeat(32) };
  const { lines } = await planOf([kafkaDirectory(11, { tail: [[firstTokenRecord(token, 1)]] })]);
  expect(lines.join("\n")).toContain(
    "Risk unprotected: The source may have required access tokens",
  );
});

test.each(["quorate", "kafka"] as const)(
  "directories for %s controllers do not keep the log's properties, which is a risk",
  async (server) => {
    const record = keptRecord({ values: { "delete.topic.enable": "false" }, removalMs: 0 });
    const source = kafkaDirectory(11, { tail: [[record]] });
    const options = { output: join(testFolder(), "new"), server, execute: false };
    await expect(execute(source, options)).rejects.toThrow(/--accept unprotected$/);
  },
);
