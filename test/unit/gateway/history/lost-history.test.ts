/**
 * A restore skips the offsets that the lost quorum may have used. A client that comes with such an
 * offset is told so, instead of continuing as if it had missed nothing.
 */

import { expect, test } from "vitest";
import { concatBytes } from "../../../../src/base/concat-bytes.ts";
import {
  renumberedBatches,
  renumberedId,
} from "../../../../src/controller/migration/restore/renumbering.ts";
import { restoredDocument } from "../../../../workers/gateway/backup/restore-cluster.ts";
import { LiveGateway } from "../live-gateway.ts";

const EPOCH = 1000;

/** Restores a cluster with a broker, which has taken a block of producer IDs. */
async function restore() {
  const source = LiveGateway.formatted(3, { controllers: [1] });
  const [brokerEpoch] = await source.join(101);
  await source.ask("POST", "/brokers/101/producer-id-blocks", { broker_epoch: brokerEpoch });
  await source.ask("POST", "/snapshots");
  const { snapshots } = source.cluster.parts(1);
  const id = snapshots.latest!;
  const snapshot = { id, timestampMs: source.cluster.nowMs, batches: () => snapshots.batches(id) };
  const bytes = concatBytes([...renumberedBatches(snapshot, EPOCH)]);

  const gateway = new LiveGateway(3, { controllers: [1] });
  const { cluster } = gateway;
  const file = { restoreId: "a", snapshotId: renumberedId(EPOCH) };
  cluster.api(1, { kind: "upload-snapshot", part: { ...file, position: 0, bytes } });
  const origin = { ...file, epoch: EPOCH, timestampMs: cluster.nowMs };
  const document = restoredDocument({ ...cluster.document, restore: origin });
  cluster.api(1, { kind: "format", document, usesUpload: true });
  cluster.leader();
  return { gateway, brokerEpoch, lastKeptOffset: id.endOffset - 1 };
}

const { gateway, brokerEpoch, lastKeptOffset } = await restore();
const firstLostOffset = lastKeptOffset + 1;
const lastLostOffset = renumberedId(EPOCH).endOffset - 2;

async function isLost(path: string, headers = {}): Promise<boolean> {
  const response = await gateway.raw(`${gateway.clusterPath}${path}`, { headers });
  if (response.ok) return response.body!.cancel().then(() => false);
  return (await response.json<{ error_code: number }>()).error_code === 41001;
}

test.each<[string, (offset: number) => Promise<boolean>]>([
  ["a watch", (offset) => isLost("/watch", { "Last-Event-ID": String(offset) })],
  ["a read of the past", (offset) => isLost(`/topics?at_offset=${offset}`)],
  ["a read with min_offset", (offset) => isLost(`/topics?min_offset=${offset}`)],
  ["a diff", (offset) => isLost(`/diff?from=${offset}&to=${offset}`)],
  ["the lookup of a batch", (offset) => isLost(`/log/batch?offset=${offset}`)],
])("%s is refused as lost at exactly the offsets that the restore has skipped", async (_, ask) => {
  const outcomes = [];
  for (const offset of [lastKeptOffset, firstLostOffset, lastLostOffset, lastLostOffset + 1])
    outcomes.push(await ask(offset));
  expect(outcomes).toEqual([false, true, true, false]);
});

test("a broker whose registration was lost learns that, unlike one whose epoch is only stale", async () => {
  const errorCodeOf = async (broker_epoch: number) => {
    const body = { broker_epoch, current_metadata_offset: 0 };
    return (await gateway.ask("POST", "/brokers/101/heartbeats", body)).body.error_code;
  };
  expect([await errorCodeOf(firstLostOffset), await errorCodeOf(1)]).toEqual([41001, 40903]);
});

test("producer IDs continue far above those that the lost quorum may have handed out", async () => {
  const body = { broker_epoch: brokerEpoch };
  const { body: block } = await gateway.ask("POST", "/brokers/101/producer-id-blocks", body);
  expect(block).toMatchObject({ first_producer_id: EPOCH * 1_000_000 });
});
