/** Saving a backup to a file, and testing it with `quorate verify`. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { readBackupHeader } from "../../../host/restore/sources/backup-file.ts";
import { verifyBackup } from "../../../host/restore/verify/verify-backup.ts";
import { gapRecord } from "../../../src/protocol/log-gap.ts";
import { encodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import {
  type BackupHeader,
  encodeBackupHeader,
} from "../../../workers/gateway/backup/backup-header.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";
import { registration } from "../../unit/controller/kafka/requests.ts";
import { LiveGateway } from "../../unit/gateway/live-gateway.ts";
import { uuid } from "../../unit/state/cluster-state.ts";
import { record } from "../../unit/state/records.ts";

test("a good backup passes the test without a cluster, and a damaged one exits with 2", async () => {
  const file = join(testFolder(), "metadata.backup");
  expect(() => verifyBackup(file)).toThrow(`${file} does not exist.`);
  await saveBackup((await RestartCluster.start()).client, file);
  expect(quorate(["verify", file])).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^The backup is intact.*Contents: brokers 3, topics 1,/s),
  });

  const bytes = readFileSync(file);
  const flipped = bytes.map((byte, index) => (index === bytes.length - 200 ? byte ^ 1 : byte));
  for (const damaged of ["", flipped, bytes.subarray(0, -100)]) {
    writeFileSync(file, damaged);
    expect(verifyBackup(file).isRestorable).toBe(false);
  }
  expect(quorate(["verify", file])).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^The backup cannot be restored.*has \d+ of \d+ bytes/s),
  });
});

async function backedUp(gateway = LiveGateway.formatted(11, { controllers: [1] })) {
  const { client } = liveClient(gateway);
  const file = join(testFolder(), "backup");
  await saveBackup(client, file);
  return { gateway, client, file, ...readBackupHeader(file) };
}

test("a backup has the one record that was committed since the previous backup", async () => {
  const { gateway, header } = await backedUp();
  const { cluster } = gateway;
  cluster.callAsPeer(1, "brokerRegistration", registration(cluster, 101));
  expect((await backedUp(gateway)).header.end_offset).toBe(header.end_offset + 1);
});

test("a backup records its cluster, its epoch, and whether tokens were required", async () => {
  for (const gateway of [LiveGateway.formatted(), await LiveGateway.secured()]) {
    const { cluster, token } = gateway;
    expect((await backedUp(gateway)).header).toMatchObject({
      cluster_id: cluster.document.clusterId,
      epoch: cluster.status(cluster.leader()).epoch,
      is_authentication_required: token !== null,
    });
  }
});

test("a damaged or incomplete download does not replace the previous backup", async () => {
  const { client, file } = await backedUp();
  const bytes = readFileSync(file);
  const flipped = bytes.map((byte, index) => (index === bytes.length - 200 ? byte ^ 1 : byte));
  for (const damaged of [flipped, bytes.subarray(0, -1)]) {
    vi.spyOn(client.backups, "download").mockImplementation(async function* () {
      yield damaged;
    });
    await expect(saveBackup(client, file)).rejects.toThrow("is damaged");
    expect([readFileSync(file), readdirSync(join(file, ".."))]).toEqual([bytes, ["backup"]]);
  }
});

test.each<[string, NewRecord]>([
  ["Unsupported new.version=1.", record("featureLevel", { name: "new.version", featureLevel: 1 })],
  ["Topic name is invalid: '../x'", record("topic", { name: "../x", topicId: uuid(1) })],
])("a backup with valid checksums fails the test with: %s", async (message, added) => {
  const { file } = await backedUp();
  writeFileSync(file, edited(file, {}, added));
  expect(verifyBackup(file)).toEqual({
    isRestorable: false,
    lines: ["The backup cannot be restored.", expect.stringContaining(message)],
  });
});

/** A backup with other fields in its header, and one more record. */
function edited(
  file: string,
  fields: Partial<BackupHeader>,
  added: NewRecord = record("noOp", {}),
) {
  const { header, start } = readBackupHeader(file);
  const batches = [...readBatches(new Uint8Array(readFileSync(file).subarray(start)))];
  const footer = batches.pop()!;
  const records = [{ key: null, value: encodeRecord(added) }];
  const snapshot = Buffer.concat([
    ...batches.map(({ bytes }) => bytes),
    encodeBatch({ ...footer, control: false, records }),
    encodeBatch({ ...footer, baseOffset: footer.baseOffset + 1, records: readRecords(footer) }),
  ]);
  const line = encodeBackupHeader({ ...header, ...fields, size_bytes: snapshot.length });
  return Buffer.concat([line, snapshot]);
}

test("a backup replaces an earlier one of its history, and no other file", async () => {
  const { client, file, header } = await backedUp();
  const { end_offset: end, epoch } = header;
  const bytes = readFileSync(file);
  const restoredAt = (sourceEndOffset: number) => {
    const gap = gapRecord({ sourceEndOffset, sourceEpoch: epoch, endOffset: 1000 });
    return edited(file, { end_offset: 1000, epoch: epoch + 9 }, gap);
  };
  const registeredAt = (offset: number) =>
    edited(file, { end_offset: 1000 }, record("registerBroker", { brokerEpoch: BigInt(offset) }));
  const cases: [before: Buffer, after: Buffer, refusal: string | null][] = [
    [Buffer.of(), bytes, null],
    [bytes, bytes, null],
    [bytes.subarray(0, -1), bytes, null],
    [bytes, restoredAt(end), null],
    [bytes, registeredAt(end), null],
    [Buffer.from("kr_token\n"), bytes, "format version 1. Nothing was saved."],
    [edited(file, { cluster_id: "lost" }), bytes, "is a backup of cluster lost"],
    [edited(file, { end_offset: end + 1 }), bytes, "is newer than the cluster"],
    [edited(file, { epoch: epoch + 1 }), bytes, "is newer than the cluster"],
    [bytes, restoredAt(end - 1), "has changes that the cluster has never had or has lost"],
    [bytes, registeredAt(end - 1), "has changes that the cluster has never had or has lost"],
  ];
  for (const [before, after, refusal] of cases) {
    writeFileSync(file, before);
    vi.spyOn(client.backups, "download").mockImplementation(async function* () {
      yield after;
    });
    const saving = saveBackup(client, file);
    await (refusal === null ? saving : expect(saving).rejects.toThrow(refusal));
    expect(readFileSync(file)).toEqual(refusal === null ? after : before);
    expect(readdirSync(join(file, ".."))).toEqual(["backup"]);
  }
});

test("a snapshot or a plan does not replace a file with something else", async () => {
  const cluster = await RestartCluster.start();
  const folder = testFolder();
  await cluster.command("snapshot create");
  const download = `snapshot download --to ${folder}`;
  await cluster.command(download);
  const path = join(folder, readdirSync(folder)[0]!);
  expect(await cluster.command(download)).toEqual([0, path]);
  writeFileSync(path, "precious");
  await expect(cluster.command(download)).rejects.toThrow("exists with other content");
  await expect(cluster.command(`rebalance --save ${path}`)).rejects.toThrow("is not a plan");
  expect(readFileSync(path, "utf8")).toBe("precious");
  writeFileSync(path, '{"partitions":[]}');
  await cluster.command(`rebalance --save ${path}`);
  expect(readFileSync(path, "utf8")).toMatch(/^{"version":1,/);
});

test("`quorate backup list` does not take the word for a file name", () => {
  expect(quorate(["backup", "list"], { cwd: testFolder() })).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('has no subcommand "list". Nothing was saved.'),
  });
});
