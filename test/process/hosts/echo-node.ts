// A controller node that echoes frames, for tests of the host without Kafka's protocol. Frames
// are length-prefixed texts; some texts are commands.

import type { Sql } from "../../../src/base/sql.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type {
  ControllerNode,
  NodeEffect,
  NodeEvent,
} from "../../../src/controller/node/node-event.ts";
import type { KnownQuorum, NodeOptions } from "../../../src/controller/node/part-event.ts";

/** A gateway call the echo node understands. */
export type EchoRequest =
  | { kind: "get"; key: string }
  | { kind: "put"; key: string; value: string }
  /** The host starts a controller with "status". */
  | { kind: "stats" | "status" }
  /** "read" is a request that the host handles at once, without batching. */
  | { kind: "throw-after-put" | "read"; key: string; value: string }
  | { kind: "tick-after"; waitMs: number }
  | { kind: "call-peer"; voterId: number; timeoutMs: number; text: string }
  /** For each connection that has ended, whether its client has ended it. */
  | { kind: "never" };

/** Builds an echo node. */
export function createNode(sql: Sql, options: NodeOptions): ControllerNode {
  return new EchoNode(sql, options);
}

class EchoNode implements ControllerNode {
  readonly #sql: Sql;
  readonly #options: NodeOptions;
  readonly #buffers = new Map<number, Uint8Array>();
  /** The client address of each connection. */
  readonly #hosts = new Map<number, string>();
  /** The gateway call that waits for each peer request. */
  readonly #callIds = new Map<number, number>();
  #tickCallId: number | null = null;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #nextCorrelationId = 1;
  #events = 0;

  constructor(sql: Sql, options: NodeOptions) {
    this.#sql = sql;
    this.#options = options;
    sql.exec(`CREATE TABLE IF NOT EXISTS frames (id INTEGER PRIMARY KEY, bytes BLOB);
      CREATE TABLE IF NOT EXISTS pairs (key TEXT PRIMARY KEY, value TEXT)`);
  }

  nextDeadlineMs(): number {
    return this.#deadlineMs;
  }

  knownQuorum(): KnownQuorum {
    return { clusterId: null, generation: 0, isEmpty: true, endpoints: new Map() };
  }

  pendingCount(): number {
    return 0;
  }

  handle(events: readonly NodeEvent[], nowMs: number): NodeEffect[] {
    return events.flatMap((event) => this.#handle(event, nowMs));
  }

  #handle(event: NodeEvent, nowMs: number): NodeEffect[] {
    this.#events += 1;
    switch (event.kind) {
      case "connected":
        this.#buffers.set(event.connectionId, new Uint8Array());
        this.#hosts.set(event.connectionId, event.host ?? "unknown");
        return [];
      case "disconnected":
        this.#buffers.delete(event.connectionId);
        this.#hosts.delete(event.connectionId);
        return [];
      case "bytes":
        return this.#onBytes(event.connectionId, event.bytes);
      case "peer-request":
        return this.#onPeerRequest(event.callId, event.bytes);
      case "peer-response":
        return this.#onPeerEnd(event.correlationId, text(event.bytes));
      case "peer-failure":
        return this.#onPeerEnd(event.correlationId, `failed: ${event.reason}`);
      case "api":
        return this.#onApi(event.callId, event.request as EchoRequest, nowMs);
      case "tick":
        return this.#onTick(nowMs);
      case "added-controllers":
      case "listeners-checked":
      case "peer-origin":
      case "peer-problem":
      case "peer-software":
      case "resign":
        return [];
    }
  }

  #onBytes(connectionId: number, bytes: Uint8Array): NodeEffect[] {
    const effects: NodeEffect[] = [];
    const buffered = this.#buffers.get(connectionId);
    if (buffered === undefined) return [];
    let rest = concat(buffered, bytes);
    while (rest.length >= 4) {
      const size = new DataView(rest.buffer, rest.byteOffset).getUint32(0) + 4;
      if (rest.length < size) break;
      const frame = rest.slice(0, size);
      rest = rest.subarray(size);
      const command = size < 64 ? text(frame.subarray(4)) : "";
      if (command === "throw") throw new Error("told to throw");
      if (command === "close") {
        this.#buffers.delete(connectionId);
        return [{ kind: "close", connectionId, reason: "told to close" }];
      }
      if (command === "log voters")
        effects.push({ kind: "log", event: "voters-changed", fields: {} });
      if (command === "stored") this.#sql.exec("INSERT INTO frames (bytes) VALUES (?)", frame);
      effects.push({ kind: "write", connectionId, bytes: frame });
      if (command === "change voters") effects.push({ kind: "voters-changed" });
    }
    this.#buffers.set(connectionId, rest.slice());
    return effects;
  }

  #onPeerRequest(callId: number, bytes: Uint8Array): NodeEffect[] {
    if (text(bytes) === "never") return [];
    const answer = `${this.#options.controllerId} heard ${text(bytes)}`;
    return [{ kind: "peer-reply", callId, bytes: new TextEncoder().encode(answer) }];
  }

  #onPeerEnd(correlationId: number, outcome: string): NodeEffect[] {
    const callId = this.#callIds.get(correlationId)!;
    this.#callIds.delete(correlationId);
    return replyWith(callId, { outcome });
  }

  #onApi(callId: number, request: EchoRequest, nowMs: number): NodeEffect[] {
    const reply = (value: object) => replyWith(callId, value);
    switch (request.kind) {
      case "get": {
        const rows = this.#sql.all("SELECT value FROM pairs WHERE key = ?", request.key);
        return reply({ value: rows[0]?.value ?? null });
      }
      case "put":
        this.#put(request.key, request.value);
        return reply({ value: request.value });
      case "status":
      case "stats": {
        const frames = this.#sql.all("SELECT count(*) AS n FROM frames")[0]?.n;
        const hosts = [...this.#hosts.values()];
        return reply({ frames, events: this.#events, connections: this.#buffers.size, hosts });
      }
      case "read":
      case "throw-after-put":
        this.#put(request.key, request.value);
        throw new Error("told to throw");
      case "tick-after":
        this.#deadlineMs = nowMs + request.waitMs;
        this.#tickCallId = callId;
        return [];
      case "call-peer":
        return this.#callPeer(callId, request);
      case "never":
        return [];
    }
  }

  #callPeer(
    callId: number,
    { voterId, timeoutMs, text }: Extract<EchoRequest, { kind: "call-peer" }>,
  ): NodeEffect[] {
    const correlationId = this.#nextCorrelationId++;
    this.#callIds.set(correlationId, callId);
    const bytes = new TextEncoder().encode(text);
    return [{ kind: "peer-call", voterId, endpoint: null, correlationId, bytes, timeoutMs }];
  }

  #onTick(nowMs: number): NodeEffect[] {
    if (nowMs < this.#deadlineMs || this.#tickCallId === null) return [];
    const callId = this.#tickCallId;
    this.#deadlineMs = Number.POSITIVE_INFINITY;
    this.#tickCallId = null;
    return replyWith(callId, { hasTicked: true });
  }

  #put(key: string, value: string): void {
    this.#sql.exec("INSERT OR REPLACE INTO pairs (key, value) VALUES (?, ?)", key, value);
  }
}

/** The host passes on requests and replies that are not in the table of calls. */
function replyWith(callId: number, reply: object): NodeEffect[] {
  return [{ kind: "api-reply", callId, reply: reply as ApiReply }];
}

function text(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
