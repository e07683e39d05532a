/**
 * A secured cluster with a live broker and a tenant, whose only ACL allows everything on the topics
 * with the prefix `app`. The work of the active controller takes virtual time, so a controller that
 * neglects its peers or heartbeats loses them.
 */

import { expect } from "vitest";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { AclOperation, PatternType } from "../../../src/protocol/acl-vocabulary.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { encode } from "../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../src/protocol/messages/connection.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { Cluster } from "../../harness/controller/cluster.ts";
import type { Stream } from "../../harness/controller/stream.ts";
import { acl } from "../state/acls/acls.ts";
import { guardedCluster, HttpClient } from "./gateway-calls/http-client.ts";
import { enveloped, heartbeat, joinBroker } from "./kafka/requests.ts";

export const BROKER_ID = 101;
const MS_PER_UNIT = 0.008;
const HEARTBEAT_INTERVAL_MS = 250;
const SESSION_TIMEOUT_MS = 1000;
const TENANT = Uint8Array.of(
  0,
  0,
  ...encode(defaultPrincipalData, 0, { type: "User", name: "alice" }),
);

export class TenantCluster {
  readonly cluster: Cluster;
  readonly admin: HttpClient;
  readonly leaderId: number;
  /** The most work that one event of any controller has taken, in units. */
  maxEventUnits = 0;
  readonly #forwarding: Stream;

  constructor({ controllers = 3, properties = {} }: Parameters<typeof guardedCluster>[0] = {}) {
    const session = { "broker.session.timeout.ms": `${SESSION_TIMEOUT_MS}` };
    this.cluster = guardedCluster({ controllers, properties: { ...session, ...properties } });
    this.admin = new HttpClient(this.cluster);
    this.leaderId = this.admin.target;
    this.admin.allow(
      acl({
        resourceName: "app",
        resourcePatternType: PatternType.PREFIXED,
        operation: AclOperation.ALL,
      }),
    );
    this.#forwarding = this.connect(this.admin, "User:admin");
    this.#startBroker();
    this.#chargeTime();
  }

  /** The committed metadata of the active controller, once it has applied its log. */
  view() {
    const { log, metadata } = this.cluster.parts(this.leaderId);
    this.cluster.runUntil(() => log.isApplied, "the log is applied");
    return metadata.committedView();
  }

  /**
   * Waits until a session could have expired. The result differs from an earlier one if there has
   * been an election, or if the broker has been fenced.
   */
  settle() {
    const { cluster, leaderId } = this;
    const endMs = cluster.nowMs + 2 * SESSION_TIMEOUT_MS;
    cluster.runUntil(() => cluster.nowMs > endMs, "a session could have expired");
    return {
      epochs: cluster.ids.map((id) => cluster.parts(id).replica.epoch),
      lastBrokerChange: cluster.parts(leaderId).log.changeOffset("brokers"),
    };
  }

  /** Opens a Kafka connection to the active controller with the token of a client. */
  connect({ sender: { credentials } }: HttpClient, principal: string): Stream {
    return this.cluster.connect(
      this.leaderId,
      "10.0.0.1",
      credentials && { ...credentials, principal },
    );
  }

  /** Sends a request of the tenant as its broker does, and returns the response of the Envelope. */
  envelope<N extends ApiName>(api: N, body: RequestInit<N>): ResponseOf<"envelope"> {
    const version = APIS[api].request.maxVersion;
    const request = encodeRequest({ api, version, correlationId: 1, clientId: "", body });
    return this.#forwarding.call("envelope", { ...enveloped(request), requestPrincipal: TENANT });
  }

  /** The same for an Envelope that must succeed. Returns the response inside it. */
  forward<N extends ApiName>(api: N, body: RequestInit<N>): ResponseOf<N> {
    const { errorCode, responseData } = this.envelope(api, body);
    expect(errorCode).toBe(ErrorCode.NONE);
    return decodeResponse(api, APIS[api].request.maxVersion, responseData!).body;
  }

  #startBroker(): void {
    const { cluster } = this;
    const stream = this.connect(this.admin, "User:admin");
    const beat = heartbeat(BROKER_ID, joinBroker(cluster, stream, BROKER_ID));
    const step = cluster.step.bind(cluster);
    let dueMs = 0;
    let sent = 0;
    cluster.step = () => {
      // A broker sends no heartbeat while the previous one has no response.
      if (cluster.nowMs < dueMs || stream.frames.length < sent) return step();
      dueMs = cluster.nowMs + HEARTBEAT_INTERVAL_MS;
      sent += 1;
      stream.post("brokerHeartbeat", beat);
      return true;
    };
  }

  #chargeTime(): void {
    const { cluster } = this;
    const deliver = cluster.deliver.bind(cluster);
    cluster.deliver = (id, ...events) => {
      deliver(id, ...events);
      const { spent } = cluster.parts(id).budget;
      this.maxEventUnits = Math.max(this.maxEventUnits, spent);
      if (id === this.leaderId) cluster.nowMs += Math.floor(spent * MS_PER_UNIT);
    };
  }
}

/** How often each error code occurs in a response, by name. */
export function errorCounts(
  response: object,
  counts: Record<string, number> = {},
): Record<string, number> {
  for (const [field, value] of Object.entries(response)) {
    if (field === "errorCode") counts[errorName(value)] = (counts[errorName(value)] ?? 0) + 1;
    else if (Array.isArray(value) && field !== "configs")
      for (const item of value) errorCounts(item, counts);
  }
  return counts;
}

export function many<T>(length: number, create: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => create(index));
}

/** The timeout that Kafka's admin client sends. */
const timeoutMs = 30_000;
const TOPIC = 2;

type Configs = { name: string; value: string | null; configOperation?: number }[];

export function creating(names: readonly string[], numPartitions = 1, configs: Configs = []) {
  return {
    topics: names.map((name) => ({ name, numPartitions, replicationFactor: 1, configs })),
    timeoutMs,
  };
}

export function altering(names: readonly string[], configs: Configs) {
  return {
    resources: names.map((resourceName) => ({ resourceType: TOPIC, resourceName, configs })),
  };
}

export function describing(names: readonly string[], configurationKeys: string[] | null = null) {
  const resources = names.map((resourceName) => ({
    resourceType: TOPIC,
    resourceName,
    configurationKeys,
  }));
  return { resources, includeSynonyms: true };
}

export function growing(names: readonly string[], count: number) {
  return { topics: names.map((name) => ({ name, count, assignments: null })), timeoutMs };
}

export function deleting(names: readonly string[]) {
  return { topics: names.map((name) => ({ name })), timeoutMs };
}
