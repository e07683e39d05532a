/** Changes with idempotency keys, and a cluster for them. */

import type { Idempotency } from "../../../../src/controller/call-data/idempotency.ts";
import type { LogRecordJson } from "../../../../src/controller/call-data/log-record.ts";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { creation, heartbeat, registration } from "../kafka/requests.ts";
import { guardedCluster, HttpClient } from "./http-client.ts";

export type Write = Extract<ApiRequest, { kind: "write" }>;
type Written = Extract<ApiReply, { kind: "written" }>;

const RETENTION_MS = 60_000;

/** Three controllers with authentication and an authorizer, and broker 101. */
export function clusterForKeys(properties: Readonly<Record<string, string>> = {}): {
  cluster: Cluster;
  admin: HttpClient;
} {
  const cluster = guardedCluster({
    controllers: 3,
    // The tests send no heartbeats.
    properties: { "broker.session.timeout.ms": "6000000", ...properties },
  });
  const admin = new HttpClient(cluster);
  join(cluster, admin.target, 101);
  return { cluster, admin };
}

export function join(cluster: Cluster, leader: number, brokerId: number): void {
  const registered = registration(cluster, brokerId);
  const { brokerEpoch } = cluster.callAsPeer(leader, "brokerRegistration", registered);
  cluster.callAsPeer(leader, "brokerHeartbeat", heartbeat(brokerId, brokerEpoch));
}

/**
 * An idempotency key with a retention of a minute. The fingerprint depends on the length of
 * `asked`.
 */
export function keyed(
  key: string,
  { asked = key, ...rest }: Partial<Idempotency> & { readonly asked?: string } = {},
): Idempotency {
  const fingerprint = new Uint8Array(32).fill(asked.length);
  return { key, fingerprint, retentionMs: RETENTION_MS, ...rest };
}

/** The creation of a topic with an idempotency key. `body` overrides fields of the request. */
export function creationOf(
  { sender }: HttpClient,
  name: string,
  idempotency: Idempotency,
  body: object = {},
): Write {
  const asked = { ...creation(name), ...body };
  return { kind: "write", sender, api: "createTopics", body: asked, idempotency };
}

/** The reply. Throws unless its kind is `written`. */
export function written(reply: ApiReply | null): Written {
  if (reply?.kind !== "written") throw new Error(JSON.stringify(reply));
  return reply;
}

/** The first topic in a CreateTopics response. */
export function topicOf(reply: ApiReply | null) {
  const { topics } = written(reply).body as {
    topics: readonly { name: string; topicId: string; errorCode: number }[];
  };
  return topics[0];
}

/** All committed records. */
export function committedLog(cluster: Cluster, leader: number): readonly LogRecordJson[] {
  const range = { fromOffset: 0, maxRecords: 10_000, maxWaitMs: 0 };
  const reply = cluster.api(leader, { kind: "log", sender: null, form: "records", ...range });
  if (reply.kind !== "log") throw new Error(reply.kind);
  return reply.records;
}
