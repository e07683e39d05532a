/**
 * An operation from its start to its end: requests of operators, failovers, restores, and its
 * history.
 */

import { expect, test } from "vitest";
import { EventCollector } from "../../../../client/sentences/events.ts";
import { explainHistory } from "../../../../client/sentences/history.ts";
import { operationNotes } from "../../../../host/restore/operation-notes.ts";
import { concatBytes } from "../../../../src/base/concat-bytes.ts";
import { withoutPauses } from "../../../../src/base/steps.ts";
import {
  renumberedBatches,
  renumberedId,
} from "../../../../src/controller/migration/restore/renumbering.ts";
import { takeoverEpoch } from "../../../../src/controller/migration/restore/takeover.ts";
import { readBatches } from "../../../../src/protocol/record-batch.ts";
import { snapshotBatches } from "../../../../src/state/snapshots/snapshot-batches.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../../gateway/live-gateway.ts";
import { StandIns } from "../mixed/stand-ins.ts";
import { formatted, LONG_SESSIONS, MovingCluster, times } from "./moving-cluster.ts";

const ONE_AT_A_TIME = { maxMovesPerBroker: 1 };

test("a paused operation finishes its active move, removes the throttles, and continues when it is resumed", () => {
  const moving = new MovingCluster(times(2, [11]));
  moving.assign(times(2, [12]), ONE_AT_A_TIME);
  moving.change({ what: "pause" });
  moving.catchUp();
  expect([moving.replicas(), moving.throttles]).toEqual([[[12], [11]], {}]);
  moving.change({ what: "resume" });
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 2 });
});

test("cancelling keeps finished moves, restores the replica order of active ones, and returns the broker to service", () => {
  const moving = new MovingCluster(times(3, [11, 12]));
  moving.start({ kind: "decommission", brokerIds: [11] }, ONE_AT_A_TIME);
  const moved = moving.status.moves[0]?.to;
  moving.setIsr(0);
  expect([moving.change({ what: "cancel" }), moving.change({ what: "cancel" })]).toEqual([
    null,
    null,
  ]);
  expect([moving.replicas(), moving.throttles]).toEqual([[moved, ...times(2, [11, 12])], {}]);
  expect(moving.status).toMatchObject({ state: "cancelled", leavingBrokerIds: [] });
});

test("cancelling does not remove a new replica that an unclean election has made the leader", () => {
  const moving = new MovingCluster([[11, 13]]);
  moving.configure("orders", "unclean.leader.election.enable", "true");
  moving.assign([[12, 13]]);
  for (const id of [13, 11]) moving.beat(id, { wantFence: true });
  moving.change({ what: "cancel" });
  expect(moving.status.state).toBe("cancelling");
  expect(moving.status.moves[0]?.stallReason).toMatch(/^An unclean election has chosen/);
  moving.setIsr(0, [12]);
  expect([moving.status.state, moving.replicas()]).toEqual(["cancelled", [[12, 13]]]);
});

test("the move of an only replica ends when an unclean election chooses the new one", () => {
  const moving = new MovingCluster([[11]]);
  moving.configure("orders", "unclean.leader.election.enable", "true");
  moving.assign([[12]]);
  moving.beat(11, { wantFence: true });
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[12]]]);
});

test("cancelling keeps the incomplete copy of a partition without a leader, until the partition has one again", () => {
  const moving = new MovingCluster([[11]]);
  moving.assign([[12]]);
  moving.beat(11, { wantFence: true });
  moving.change({ what: "cancel" });
  expect([moving.status.state, moving.replicas()]).toEqual(["cancelling", [[12, 11]]]);
  expect(moving.status.moves[0]?.stallReason).toMatch(/^The partition has no leader/);
  moving.beat(11);
  expect([moving.status.state, moving.replicas()]).toEqual(["cancelled", [[11]]]);
  expect(moving.throttles).toEqual({});
});

test("invalid requests, a second operation and a repeated start write nothing", () => {
  const moving = new MovingCluster([[11, 12]]);
  moving.configure("orders", "min.insync.replicas", "2");
  const first = moving.view.offset;
  const refusals = [
    moving.change({ what: "pause" }),
    moving.assign([]),
    moving.assign([[11]]),
    moving.assign([[11, 11]]),
    moving.assign([[11, 99]]),
    moving.assign(times(2, [11, 13])),
    moving.assign([[11, 13]], { rateBytesPerSecond: -1 }),
    moving.assign([[11, 13]], { maxMovesPerBroker: 0 }),
    moving.start({ kind: "decommission", brokerIds: [11, 12, 13, 14] }),
  ];
  expect(refusals.map((text) => text?.split(":")[0])).toEqual([
    "NO_REASSIGNMENT_IN_PROGRESS",
    "INVALID_REQUEST",
    "INVALID_REPLICATION_FACTOR",
    "INVALID_REPLICA_ASSIGNMENT",
    "INVALID_REPLICA_ASSIGNMENT",
    "UNKNOWN_TOPIC_OR_PARTITION",
    "INVALID_REQUEST",
    "INVALID_REQUEST",
    "INVALID_REPLICATION_FACTOR",
  ]);
  expect(moving.view.offset).toBe(first);
  moving.assign([[11, 13]]);
  const second = moving.view.offset;
  expect(moving.assign([[11, 13]], { operationId: moving.status.operationId })).toBeNull();
  expect(moving.start({ kind: "rebalance" })).toMatch(/^REASSIGNMENT_IN_PROGRESS/);
  expect(moving.view.offset).toBe(second);
});

test("the next active controller finishes a rebalance, also onto a broker that was fenced during the failover", () => {
  const moving = new MovingCluster(times(5, [11]), formatted(3));
  moving.start({ kind: "rebalance" }, ONE_AT_A_TIME);
  const [busy] = moving.status.moves[0]!.to;
  const fenced = busy === 15 ? 14 : 15;
  moving.beat(fenced, { wantFence: true });
  moving.cluster.kill(moving.cluster.leader());
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "running", blockedCount: 1 });
  moving.beat(fenced);
  moving.catchUp();
  expect(moving.replicas().flat().sort()).toEqual([11, 12, 13, 14, 15]);
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 4 });
  expect(moving.throttles).toEqual({});
});

/** A new controller that starts from a snapshot of the given one. */
function restored(source: Cluster, isRenumbered: boolean): Cluster {
  const { log, state } = source.parts(1);
  const { nowMs } = source;
  const id = { endOffset: log.endOffset, epoch: log.lastEpoch };
  const options = { ...id, lastTimestampMs: nowMs, nowMs, quorumRecords: [] };
  const batches = [...withoutPauses(snapshotBatches(state, { ...options, epochAt: () => 1 }))];
  const original = concatBytes(batches);
  const epoch = isRenumbered ? id.epoch + 100 : takeoverEpoch(id.epoch, 0);
  const snapshot = { id, timestampMs: nowMs, batches: () => readBatches(original) };
  const bytes = isRenumbered ? concatBytes([...renumberedBatches(snapshot, epoch)]) : original;
  const snapshotId = isRenumbered ? renumberedId(epoch) : id;
  const cluster = new Cluster({ seed: 7, controllers: 1, properties: LONG_SESSIONS });
  const origin = { restoreId: "backup", snapshotId };
  const restore = { ...origin, epoch, timestampMs: nowMs };
  cluster.api(1, { kind: "upload-snapshot", part: { ...origin, position: 0, bytes } });
  cluster.api(1, { kind: "format", document: { ...cluster.document, restore }, usesUpload: true });
  return cluster;
}

test.each(["a restored", "an imported"])(
  "%s operation starts no move until it is resumed, and then survives a restart",
  (kind) => {
    const moving = new MovingCluster(times(3, [11]));
    moving.assign(times(3, [12]), ONE_AT_A_TIME);
    expect(operationNotes(moving.view)).toEqual([
      expect.stringMatching(/^An operation is in progr/),
    ]);
    moving.cluster = restored(moving.cluster, kind === "a restored");
    moving.catchUp();
    expect(moving.status.pauseReason).toMatch(/^The metadata was restored/);
    expect([moving.replicas(), moving.throttles]).toEqual([[[12], [11], [11]], {}]);
    moving.change({ what: "resume" });
    moving.cluster.start(1);
    moving.catchUp();
    expect([moving.replicas(), operationNotes(moving.view)]).toEqual([times(3, [12]), []]);
  },
);

test("with an Apache voter an operation pauses and can be cancelled, and none resumes or starts", () => {
  const cluster = new StandIns();
  const moving = new MovingCluster(times(2, [11]), cluster);
  moving.assign(times(2, [12]), ONE_AT_A_TIME);
  cluster.replace([cluster.byRole[1]]);
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "paused", finishedMoves: 1 });
  const refusal = /^POLICY_VIOLATION: .*kafka-reassign-partitions.sh/;
  expect(moving.change({ what: "resume" })).toMatch(refusal);
  expect(moving.change({ what: "cancel" })).toBeNull();
  expect(moving.start({ kind: "rebalance" })).toMatch(refusal);
});

test("the history of a partition and the log name the operation", async () => {
  const gateway = LiveGateway.formatted(7, { controllers: [1], properties: LONG_SESSIONS });
  const { client } = liveClient(gateway);
  const moving = new MovingCluster([[11]], gateway.cluster);
  const offset = moving.view.offset + 1;
  await client.operations.start({ goal: "decommission", broker_ids: [11] });
  moving.settle();
  moving.catchUp();
  const name = "the decommission of broker 11";
  const steps = explainHistory(await client.history.ofPartition("orders", 0).all());
  expect(steps.slice(0, 2).map(({ reasons }) => reasons.map(({ text }) => text))).toEqual([
    [`a move of ${name} completed`],
    [`${name} reassigned the partition`, `User:ANONYMOUS started ${name}`],
  ]);
  const collector = new EventCollector();
  for (const record of (await client.log.read({ offset })).value.data) collector.add(record);
  const id = moving.replicas()[0];
  expect(collector.events().map(({ text }) => text)).toEqual([
    `${name} began`,
    `${name}: the reassignment of orders/0 began (adding ${id}; removing 11)`,
    `${name}: the reassignment of orders/0 ended with replicas ${id}`,
    expect.stringMatching(`^4 configs changed .*, ${name} is running`),
    `${name} is completed (1 move finished)`,
  ]);
});
