/** A controller with the HTTP brokers 101 to 103, which send their heartbeats in virtual time. */

import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import type { ResponseOf } from "../../../../src/protocol/apis.ts";
import { guardedCluster, HttpClient, hashOf, verdict } from "../gateway-calls/http-client.ts";
import { heartbeat, registration } from "../kafka/requests.ts";

/** A broker either waits for updates, or sends plain heartbeats. */
export type Pace = { readonly waitMs: number } | { readonly intervalMs: number };

interface Loop {
  readonly pace: Pace;
  dueMs: number;
  position: string | null;
  reply: (() => ApiReply | null) | null;
}

const STEP_MS = 10;
const incarnationOf = (id: number, process: string) => `${process}-${id}`.padEnd(22, "A");

export class HttpBrokers {
  readonly cluster;
  readonly admin: HttpClient;
  /** How many heartbeats the running brokers have sent. */
  heartbeatCount = 0;
  readonly #epochs = new Map<number, bigint>();
  readonly #loops = new Map<number, Loop>();

  /** Broker 101 leads the topic `orders`, whose other replicas are on 102 and 103. */
  constructor(
    properties: Record<string, string> = {},
    pace: Pace = { waitMs: 2000 },
    options: Parameters<typeof guardedCluster>[0] = {},
  ) {
    this.cluster = guardedCluster({ ...options, properties });
    this.admin = new HttpClient(this.cluster);
    for (const id of [101, 102, 103]) {
      this.register(id, "first");
      this.run(id, pace);
    }
    this.pass(100);
    this.createTopic("orders", [101, 102, 103]);
    this.pass(500);
  }

  /** As "<broker id> <cause>". */
  get fencings(): string[] {
    return this.cluster.logged
      .filter(({ event }) => event === "broker-fenced")
      .map(({ fields }) => `${fields.brokerId} ${fields.cause}`);
  }

  createTopic(name: string, brokerIds: number[]): void {
    const assignments = [{ partitionIndex: 0, brokerIds }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments }];
    this.admin.written("createTopics", { topics, timeoutMs: 5000 });
  }

  partition(name = "orders") {
    return this.admin.result({ what: "topic", name }).partitions[0]!;
  }

  /** Returns the error code. */
  register(id: number, process = "second"): number {
    const request = registration(this.cluster, id, incarnationOf(id, process));
    const reply = this.admin.written("brokerRegistration", request);
    if (reply.kind !== "written") throw new Error(verdict(reply));
    const { errorCode, brokerEpoch } = reply.body as ResponseOf<"brokerRegistration">;
    if (errorCode === 0) this.#epochs.set(id, brokerEpoch);
    return errorCode;
  }

  /** The broker sends heartbeats from now on. */
  run(id: number, pace: Pace = { waitMs: 2000 }): void {
    this.#loops.set(id, { pace, dueMs: 0, position: null, reply: null });
  }

  /** The running broker stops waiting for its last response, and sends its next heartbeat. */
  sendNextHeartbeat(id: number): void {
    this.#loops.get(id)!.reply = null;
  }

  /** Starts a change whose commit ends no wait for updates, because brokers do not see tokens. */
  beginUnseenChange(): void {
    const { target, sender } = this.admin;
    const token = { tokenId: "spare-token-", principal: "User:alice", secretHash: hashOf("spare") };
    const change = { what: "create", ...token, description: "", lifetimeMs: null } as const;
    this.cluster.call(target, { kind: "change-token", sender, change });
  }

  silence(...ids: number[]): void {
    for (const id of ids) this.#loops.delete(id);
  }

  sendHeartbeat(id: number, more: object = {}): void {
    this.admin.written("brokerHeartbeat", { ...heartbeat(id, this.#epochs.get(id)!), ...more });
  }

  /** Starts a crash report. The returned function passes the time until it has a reply. */
  beginReport(id: number, process = "first", client = this.admin): () => string {
    const report = { brokerId: id, incarnationId: incarnationOf(id, process) };
    const request = { kind: "report-crash", sender: client.sender, ...report } as const;
    const replyOf = this.cluster.call(client.target, request);
    return () => {
      for (let steps = 0; steps < 500 && replyOf() === null; steps++) this.pass(STEP_MS);
      const reply = replyOf()!;
      return reply.kind === "crash-reported" ? reply.outcome : verdict(reply);
    };
  }

  /** Returns the outcome or the error. */
  report(...args: Parameters<HttpBrokers["beginReport"]>): string {
    return this.beginReport(...args)();
  }

  restartController(): void {
    this.cluster.start(this.admin.target);
    this.cluster.leader();
    for (const loop of this.#loops.values()) loop.reply = null;
  }

  pass(ms: number): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= STEP_MS) {
      for (const [id, loop] of this.#loops) this.#advance(id, loop);
      this.cluster.run(Math.min(leftMs, STEP_MS));
    }
  }

  #advance(id: number, loop: Loop): void {
    const { pace } = loop;
    const reply = loop.reply?.();
    if (reply === null || this.cluster.nowMs < loop.dueMs) return;
    if (reply?.kind === "written") loop.position = reply.position ?? null;
    if ("intervalMs" in pace) loop.dueMs = this.cluster.nowMs + pace.intervalMs;
    const watch = "waitMs" in pace && { position: loop.position, maxWaitMs: pace.waitMs };
    const write = this.admin.writing("brokerHeartbeat", heartbeat(id, this.#epochs.get(id)!));
    this.heartbeatCount++;
    loop.reply = this.cluster.call(this.admin.target, { ...write, ...(watch && { watch }) });
  }
}
