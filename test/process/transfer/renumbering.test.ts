/** The numbers that a cluster hands out after one or several restores. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { writeKafkaLog } from "../../../host/restore/replica-storage.ts";
import { readBackupFile } from "../../../host/restore/sources/backup-file.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { isExtensionRecord } from "../../../src/protocol/extension-record.ts";
import { decodeRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch, readRecords } from "../../../src/protocol/record-batch.ts";
import { NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import type { EpochEnd } from "../../../src/raft/storage/raft-log.ts";
import { testFolder } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { LiveGateway } from "../../unit/gateway/live-gateway.ts";
import { execute } from "./kafka-files.ts";

afterEach(() => vi.useRealTimers());

async function withTopic(): Promise<LiveGateway> {
  const gateway = LiveGateway.formatted();
  await gateway.join(101);
  await gateway.ask("POST", "/topics", { topic_name: "orders" });
  return gateway;
}

async function backUp(gateway: LiveGateway): Promise<string> {
  const file = join(testFolder(), "backup");
  await saveBackup(liveClient(gateway).client, file);
  return file;
}

async function restore(file: string, time: string): Promise<LiveGateway> {
  vi.setSystemTime(time);
  const gateway = new LiveGateway();
  await execute(file, { client: liveClient(gateway).client });
  return gateway;
}

/**
 * Registers the broker again, which changes the leader of its partition twice. Returns what the
 * broker would store.
 */
async function restartBroker(gateway: LiveGateway) {
  await gateway.get("/brokers");
  gateway.cluster.run(20_000);
  const [brokerEpoch = -1] = await gateway.join(101);
  const block = await gateway.ask("POST", "/brokers/101/producer-id-blocks", {
    broker_epoch: brokerEpoch,
  });
  const { body } = await gateway.get("/topics/orders/partitions/0");
  const { epoch, endOffset } = logEndOf(gateway);
  return {
    leaderEpoch: body.leader_epoch,
    partitionEpoch: body.partition_epoch,
    producerId: block.body.first_producer_id,
    brokerEpoch,
    epoch,
    endOffset,
  };
}

function logEndOf({ cluster }: LiveGateway): EpochEnd {
  return cluster.parts(cluster.leader()).replica.logEnd;
}

function expectAscending(rows: readonly Record<string, number>[]): void {
  for (const [index, row] of rows.slice(1).entries()) {
    for (const [name, value] of Object.entries(row))
      expect(value, `${name} in row ${index + 1}`).toBeGreaterThan(rows[index]![name]!);
  }
}

test("no number is used again when two backups are restored in turn", async () => {
  let gateway = await withTopic();
  const older = await backUp(gateway);
  await restartBroker(gateway);
  const stored = [await restartBroker(gateway)];
  const newer = await backUp(gateway);
  for (const [minute, file] of [older, older, newer, older].entries()) {
    gateway = await restore(file, `2027-01-01T00:0${minute}Z`);
    stored.push(await restartBroker(gateway));
  }
  expectAscending(stored);
});

test("numbers still grow when the clock is behind that of the previous restore", async () => {
  const first = await restore(await backUp(await withTopic()), "2030-01-01");
  const stored = [await restartBroker(first)];
  const file = await backUp(first);
  for (const time of ["2026-01-01T00:01Z", "2026-01-01T00:02Z"])
    stored.push(await restartBroker(await restore(file, time)));
  expectAscending(stored);
});

test("a restore works until 2089, and a later clock or one before 2026 is refused", async () => {
  const file = await backUp(await withTopic());
  const late = await restore(file, "2089-01-01");
  const numbers = await restartBroker(late);
  expect(Object.values(numbers).filter(Number.isSafeInteger)).toHaveLength(6);
  expect((await late.ask("POST", "/topics", { topic_name: "new" })).status).toBe(201);
  await backUp(late);
  await expect(restore(file, "2025-03-01")).rejects.toThrow("which shows 2025-03-01");
  await expect(restore(file, "2090-01-01")).rejects.toThrow(
    "the clock of this machine, which shows 2090-01-01",
  );
});

test("a broker with lost records gets no snapshot, also after a backup and another restore", async () => {
  const source = await withTopic();
  const file = await backUp(source);
  const kept = logEndOf(source);
  await restartBroker(source);
  const abandoned = await restore(file, "2027-01-01");
  const continued = await restore(file, "2027-01-02");
  await continued.get("/brokers");
  const lagging = logEndOf(continued);
  await restartBroker(continued);
  const last = await restore(await backUp(continued), "2027-01-03");
  await last.get("/brokers");
  const getsSnapshot = ({ endOffset, epoch }: EpochEnd, index: number): boolean => {
    const position = { fetchOffset: BigInt(endOffset), lastFetchedEpoch: epoch };
    const partitions = [{ ...position, currentLeaderEpoch: logEndOf(last).epoch }];
    const { responses } = last.cluster.callAsPeer(last.cluster.leader(), "fetch", {
      replicaState: { replicaId: 11 + index },
      topics: [{ topicId: METADATA_TOPIC_ID, partitions }],
    });
    return responses[0]?.partitions[0]?.snapshotId.epoch !== -1;
  };
  const ends = [kept, logEndOf(source), logEndOf(abandoned), lagging, logEndOf(continued)];
  expect(ends.map(getsSnapshot)).toEqual([true, false, false, true, true]);
});

test("no number is used again when a copy of a data folder is restored twice", async () => {
  const data = testFolder();
  vi.setSystemTime("2027-01-01");
  await execute(await backUp(await withTopic()), { data });
  const stored = [];
  for (const time of ["2027-03-01", "2027-04-01"])
    stored.push(await restartBroker(await restore(data, time)));
  expectAscending(stored);
});

/**
 * The directory of a broker that has written its own snapshot of a backup's state, and has cleaned
 * its log.
 */
function brokerDirectoryOf(backup: string): string {
  const { clusterId, snapshot, end } = readBackupFile(backup);
  let baseOffset = 0;
  const batches = Array.from(snapshot!.batches(), (batch) => {
    const records = readRecords(batch).filter(
      ({ value }) => batch.control || !isExtensionRecord(decodeRecord(value)),
    );
    const bytes = encodeBatch({ ...batch, baseOffset, records });
    baseOffset += records.length;
    return readBatch(bytes)!;
  });
  const directory = testFolder();
  const snapshots = [{ id: end, batches: () => batches }];
  writeKafkaLog(directory, { start: end, snapshots, batches: [], election: NO_ELECTION });
  writeFileSync(join(directory, "meta.properties"), `cluster.id=${clusterId}\nnode.id=101\n`);
  return directory;
}

test("a lost position stays lost after a recovery from the snapshot of a broker, which omits the gap", async () => {
  const source = await withTopic();
  const file = await backUp(source);
  const { brokerEpoch: lostOffset } = await restartBroker(source);
  const restored = await restore(file, "2027-01-01");
  const withGap = await backUp(restored);
  await restartBroker(restored);
  const recovered = new LiveGateway();
  const { client } = liveClient(recovered);
  const sources = [brokerDirectoryOf(await backUp(restored)), withGap];
  const accept = ["unverified", "source-running", "unprotected"] as const;
  await execute(sources, { client, accept, recovery: { clientOf: () => client } });
  expect((await recovered.get(`/topics?at_offset=${lostOffset}`)).body.error_code).toBe(41001);
});
