/**
 * An HTTP broker that makes the requests of a `BrokerSession`, but waits for a response as long as
 * it takes. On a busy machine, hundreds of real sessions would time out, and leave their WebSockets
 * for minutes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { HeartbeatState } from "../../../client/calls/heartbeat-socket.ts";
import { dialOf, RequestSocket } from "../../../client/http/request-socket.ts";
import { isTemporary } from "../../../client/http/verdict.ts";
import type { MetadataUpdates, QuorateClient } from "../../../client/quorate-client.ts";
import { HEARTBEAT_PATH } from "../../../workers/bindings/socket-upgrades.ts";

/** The longest wait that a heartbeat may ask for. */
const WAIT_MS = 5000;
const PAUSE_MS = 1000;

export interface ClusterAccess {
  readonly client: QuorateClient;
  readonly clusterId: string;
  readonly token: string;
}

export class PatientBroker {
  /** The offset of its metadata. */
  offset = -1;
  /** The partitions of which it has a replica, as `topic/id`. */
  readonly partitions = new Set<string>();
  /** Whether its last heartbeat was answered over the WebSocket. */
  usesSocket = false;
  wantsFence = false;
  readonly #id: number;
  readonly #cluster: ClusterAccess;
  readonly #signal: AbortSignal;
  #socket: RequestSocket | undefined;
  #isFenced = true;
  #position: string | undefined;
  #hasMore = true;

  constructor(id: number, cluster: ClusterAccess, signal: AbortSignal) {
    this.#id = id;
    this.#cluster = cluster;
    this.#signal = signal;
  }

  /** Rejects when the signal aborts, or if the cluster refuses a request for good. */
  async run(): Promise<never> {
    const { client } = this.#cluster;
    const signal = this.#signal;
    // With another listener name, stock brokers do not tell their clients about this broker.
    const listeners = [{ name: "HTTP", host: "localhost", port: 9092 }];
    const { value } = await client.brokers.register({ broker_id: this.#id, listeners }, { signal });
    for (;;) {
      try {
        if (this.#hasMore) {
          const read = { brokerId: this.#id, position: this.#position, signal };
          this.#apply((await client.log.updates(read)).value);
        } else await this.#sendHeartbeat(value.broker_epoch);
      } catch (error) {
        if (!isTemporary(error)) throw error;
        await sleep(PAUSE_MS, undefined, { signal });
      }
    }
  }

  async #sendHeartbeat(broker_epoch: number): Promise<void> {
    const signal = this.#signal;
    const body = {
      broker_epoch,
      current_metadata_offset: this.offset,
      want_fence: this.wantsFence,
      updates: { position: this.#position ?? null, wait_ms: WAIT_MS },
    };
    const fromSocket = this.#isFenced ? null : await this.#sendOverSocket(body);
    this.usesSocket = fromSocket !== null;
    const state =
      fromSocket ??
      (await this.#cluster.client.brokers.heartbeat(this.#id, body, { signal })).value;
    this.#isFenced = state.is_fenced;
    this.#apply(state.updates as MetadataUpdates);
    // The heartbeat of a fenced broker need not wait for a change.
    if (state.is_fenced) await sleep(PAUSE_MS, undefined, { signal });
  }

  /** Null if the socket has failed, or the controller wants a plain request. */
  async #sendOverSocket(body: object): Promise<HeartbeatState | null> {
    const { client, clusterId, token } = this.#cluster;
    const query = `cluster_id=${clusterId}&broker_id=${this.#id}`;
    const url = `${await client.gateway.url()}${HEARTBEAT_PATH}?${query}`;
    try {
      this.#socket ??= await RequestSocket.open(dialOf(undefined)!, { url, token }, this.#signal);
      return (await this.#socket.request(body)) as HeartbeatState;
    } catch {
      this.#socket = undefined;
      return null;
    }
  }

  #apply({ events, position, has_more }: MetadataUpdates): void {
    for (const event of events) {
      if (event.type === "COMMIT") this.offset = event.offset;
      if (event.type === "PARTITION")
        this.partitions.add(`${event.topic_name}/${event.partition_id}`);
    }
    this.#position = position;
    this.#hasMore = has_more;
  }
}
