// Turns what happens on the Kafka connections of a controller into events.

import type { ControllerConfig } from "../../../src/controller/config/controller-config.ts";
import {
  type ConnectionSource,
  initialClient,
  initialRank,
} from "../../../src/controller/requests/kafka/kafka-connection.ts";
import { ConnectionRank } from "../../../src/limits/connection-limit.ts";
import type { ListenerReport } from "../../../src/state/brokers/listener-history.ts";
import type { Connection, Connections } from "../connections/connections.ts";
import type { ConnectionHandler } from "../connections/kafka-socket.ts";
import type { NodeClock } from "../platform/node-clock.ts";
import type { Runtime } from "./runtime.ts";

interface ConnectionEventsParts {
  readonly runtime: Runtime;
  readonly clock: NodeClock;
  readonly connections: Connections;
  readonly config: Pick<ControllerConfig, "listenerSecurity">;
}

export class ConnectionEvents implements ConnectionHandler {
  readonly #parts: ConnectionEventsParts;

  constructor(parts: ConnectionEventsParts) {
    this.#parts = parts;
  }

  opened(connection: Connection, source: ConnectionSource): number {
    const { runtime, connections, config } = this.#parts;
    const rank = initialRank(initialClient(source, config.listenerSecurity));
    const connectionId = connections.add(connection, source.host ?? null, rank);
    runtime.enqueue({ kind: "connected", connectionId, ...source });
    return connectionId;
  }

  received(connectionId: number, bytes: Uint8Array): Promise<void> {
    const { runtime, connections } = this.#parts;
    const event = { kind: "bytes", connectionId, bytes } as const;
    // Bytes from a voter skip the batching, like all messages between controllers. But they must
    // not overtake an event from the same connection that is still queued.
    const isFromVoter = connections.rankOf(connectionId) === ConnectionRank.VOTER;
    if (!isFromVoter || runtime.hasQueuedEventOf(connectionId))
      return runtime.enqueueAndWait(event);
    runtime.enqueueUrgent([event]);
    return Promise.resolve();
  }

  closed(connectionId: number, reason = "closed by the client"): void {
    const { runtime, connections } = this.#parts;
    const connection = connections.remove(connectionId);
    if (connection === null) return;
    connection.close(reason);
    runtime.enqueue({ kind: "disconnected", connectionId });
  }

  reported(connectionId: number, report: ListenerReport): void {
    this.#parts.runtime.enqueue({ kind: "listeners-checked", connectionId, report });
  }

  woken(): void {
    this.#parts.runtime.turn();
  }

  /**
   * Sends a response that was created outside the node. It counts towards the limit on unsent
   * bytes.
   */
  write(connectionId: number, frame: Uint8Array): void {
    const { connections, clock } = this.#parts;
    connections.write(connectionId, frame, clock.nowMs());
  }
}
