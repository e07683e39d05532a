/** Routes that list, create and download the snapshots of the active controller (KIP-630). */

import * as v from "valibot";
import { snapshotName } from "../../../../src/controller/call-data/snapshots.ts";
import type { Snapshot } from "../../../../src/raft/storage/snapshot-store.ts";
import { badRequest } from "../../http/kafka-error.ts";
import { downloadStream } from "../../routing/bodies.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { offsetParameter } from "../../routing/parameters.ts";
import { requiredAction } from "../../routing/permission.ts";
import type { Links } from "../../routing/presentation.ts";
import {
  ALTER_CLUSTER,
  CLUSTER_ACTION,
  DESCRIBE_CLUSTER,
  type Route,
  route,
} from "../../routing/route.ts";
import { SNAPSHOT_SCHEMAS } from "../../schemas/snapshot-schemas.ts";
import { createSnapshot, snapshotStream } from "../../streams/snapshot-stream.ts";

const SNAPSHOTS = `${CLUSTER}/snapshots`;
const MAX_WAIT_MS = 3000;

function snapshotJson(links: Links, snapshot: Snapshot) {
  const name = snapshotName(snapshot);
  return {
    ...links.item("KafkaSnapshot", [["snapshots", name]]),
    name,
    end_offset: snapshot.endOffset,
    epoch: snapshot.epoch,
    size_bytes: snapshot.sizeBytes,
    last_timestamp_ms: snapshot.lastTimestampMs,
    created_timestamp_ms: snapshot.createdMs,
    reason: snapshot.reason,
    deleted_timestamp_ms: snapshot.deletion?.timestampMs ?? null,
    deletion_reason: snapshot.deletion?.reason ?? null,
  };
}

const list = route({
  method: "GET",
  path: SNAPSHOTS,
  operationId: "listSnapshots",
  client: "snapshots.list",
  tag: "Snapshots",
  summary: "List snapshots",
  description:
    "The snapshots of the active controller, oldest first, including the last 20 deleted ones.",
  responses: {
    200: {
      description: "The snapshots, oldest first.",
      schema: SNAPSHOT_SCHEMAS.KafkaSnapshotList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    await call.quorumClient.authenticate(requiredAction(DESCRIBE_CLUSTER));
    const storage = await call.quorumClient.snapshots({ what: "list" });
    const data = storage.snapshots.map((snapshot) => snapshotJson(call.links, snapshot));
    return call.ok({
      ...call.links.list("KafkaSnapshotList", [], "snapshots", data),
      log_start_offset: storage.logStartOffset,
      log_size_bytes: storage.logBytes,
      oldest_readable_offset: storage.oldestOffset,
      brokers_ahead: storage.brokersAhead.map(({ brokerId, endOffset, epoch }) => ({
        broker_id: brokerId,
        end_offset: endOffset,
        epoch,
      })),
    });
  },
});

const create = route({
  method: "POST",
  path: SNAPSHOTS,
  operationId: "createSnapshot",
  client: null,
  tag: "Snapshots",
  summary: "Create a snapshot",
  description:
    "Returns a snapshot of all committed records. If nothing has changed, an existing " +
    "snapshot is reused. If writing it takes more than 3 s, `snapshot` is null: retry with " +
    "the `end_offset` from the response.",
  query: {
    end_offset: v.optional(
      offsetParameter(
        "Accept any snapshot with at least this end offset. Default: the end of the log.",
      ),
    ),
  },
  responses: {
    200: {
      description: "The snapshot, if it is complete.",
      schema: SNAPSHOT_SCHEMAS.SnapshotCreation,
    },
  },
  errors: { 400: "end_offset is beyond the committed log." },
  permission: ALTER_CLUSTER,
  worksOnReadReplica: true,
  noIdempotencyReason: "A snapshot changes no metadata, so the request can be repeated.",
  async handle(call) {
    const { offset } = await call.quorumClient.authenticate(requiredAction(ALTER_CLUSTER));
    const endOffset = call.query.end_offset ?? offset + 1;
    if (endOffset < 1 || endOffset > offset + 1)
      throw badRequest(`Invalid end_offset ${endOffset}. Allowed: 1 to ${offset + 1}.`);
    const snapshot = await createSnapshot(call.quorumClient, endOffset, MAX_WAIT_MS);
    return call.ok({
      end_offset: endOffset,
      snapshot: snapshot && snapshotJson(call.links, snapshot),
    });
  },
});

const download = route({
  method: "GET",
  path: `${SNAPSHOTS}/{snapshot_name}`,
  operationId: "downloadSnapshot",
  client: null,
  tag: "Snapshots",
  summary: "Download a snapshot",
  description: "The checkpoint file, which Kafka's tools can read. It contains secrets.",
  params: {
    snapshot_name: v.pipe(
      v.string(),
      v.regex(
        /^0{5}\d{15}-\d{10}\.checkpoint$/,
        "must be a name such as 00000000000000000457-0000000001.checkpoint",
      ),
      v.description("The name from the list of snapshots."),
    ),
  },
  responses: {
    200: {
      description: "Record batches.",
      schema: v.string(),
      mediaType: "application/octet-stream",
      headers: {
        "Quorate-Snapshot-Bytes": "The size of the snapshot. A shorter response is incomplete.",
      },
    },
  },
  errors: { 404: "The active controller does not have this snapshot." },
  permission: CLUSTER_ACTION,
  async handle(call) {
    await call.quorumClient.authenticate(requiredAction(CLUSTER_ACTION));
    const [endOffset = 0, epoch = 0] = call.params.snapshot_name.split(/[-.]/).map(Number);
    const { snapshot, nextChunk } = await snapshotStream(call.quorumClient, { endOffset, epoch });
    return call.context.body(downloadStream(call.context, nextChunk), 200, {
      "Content-Type": "application/octet-stream",
      "Quorate-Snapshot-Bytes": String(snapshot.sizeBytes),
    });
  },
});

export const snapshotRoutes: readonly Route[] = [list, create, download];
