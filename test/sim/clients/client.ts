/**
 * A client that creates, extends, deletes and describes topics, one operation after the other,
 * through a gateway or a Kafka connection. Its operations and their results form the history that
 * must be linearizable.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { WriteApi } from "../../../src/controller/call-data/api.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type { MetadataRead } from "../../../src/controller/requests/reads/read-table.ts";
import type { ApiName, RequestInit } from "../../../src/protocol/apis.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";
import type { TopicInput, TopicOutput } from "../linear/topic-model.ts";
import { entryOf } from "../storage/indexed-log.ts";
import type { World } from "../world/world.ts";
import { callInEnvelope } from "./envelope-call.ts";
import { IdempotentWrites, type KeyedWrite } from "./idempotent-writes.ts";
import { KafkaLink } from "./kafka-link.ts";
import { LeaderHint } from "./leader-hint.ts";
import { outcomeOf } from "./topic-outcome.ts";

/** Few names, so that clients contend. The last two collide in metric names. */
export const TOPIC_NAMES = ["orders", "payments", "users", "clicks", "a.b", "a_b"];
const MAX_PARTITIONS = 6;
const THINK_MS = 30;
/** How long a client waits for a response before it tries another controller. */
const PATIENCE_MS = [200, 1000, 9000];
/** The `timeoutMs` of its requests. */
const TIMEOUTS_MS = [5000, 5000, 500, 40];

/**
 * The result of an operation: an output, null (the outcome is unknown), or that no request was
 * sent.
 */
type OperationResult =
  | { readonly kind: "output"; readonly output: TopicOutput; readonly offset: number | null }
  | { readonly kind: "unknown" }
  | { readonly kind: "not-tried" };

/** Outputs that prove that a change was made. */
const DONE: readonly TopicOutput["kind"][] = ["created", "deleted", "grown"];

type Path = "gateway" | "kafka" | "envelope";

export class Client {
  readonly id: number;
  readonly #world: World;
  readonly #prng: Prng;
  readonly #directory: LeaderHint;
  readonly #path: Path;
  readonly #drawnPatienceMs: number;
  readonly #keyed: IdempotentWrites;
  #link: KafkaLink | null = null;

  #recordOpen: (() => void) | null = null;

  constructor(world: World, id: number, prng: Prng) {
    this.#world = world;
    this.id = id;
    this.#prng = prng;
    this.#directory = new LeaderHint(world.plan.controllers, prng);
    this.#drawnPatienceMs = PATIENCE_MS[prng.below(PATIENCE_MS.length)] ?? 9000;
    this.#keyed = new IdempotentWrites(world, id, {
      prng,
      ask: (request, done) => this.#ask(request, done),
    });
    this.#path = (["gateway", "gateway", "kafka", "envelope"] as const)[id % 4] ?? "gateway";
  }

  /**
   * In a slow world every write can outlast a short patience, which must not count as a quorum that
   * does not recover.
   */
  get #patienceMs(): number {
    return this.#world.isHealed ? Math.max(...PATIENCE_MS) : this.#drawnPatienceMs;
  }

  start(): void {
    this.#next();
  }

  /** Records an operation that has no result at the end of the run. It may have been applied. */
  end(): void {
    this.#recordOpen?.();
  }

  #next(): void {
    if (this.#world.isOver) return;
    this.#world.lulls.after(this.#prng.below(2 * THINK_MS * this.#world.pauseFactor), () => {
      const drawn = this.#prng.below(12);
      if (drawn === 0) this.#readSomething();
      else if (drawn === 1) this.#readLog();
      else this.#operate();
    });
  }

  #operate(): void {
    const { world, input, serial } = this.#draw();
    const invokedAt = world.instant();
    const record = (answer: Exclude<OperationResult, { kind: "not-tried" }>): void => {
      const isKnown = answer.kind === "output";
      world.checker.recordOperation(
        {
          client: this.id,
          input,
          output: isKnown ? answer.output : null,
          invokedAt,
          returnedAt: isKnown ? world.instant() : Number.POSITIVE_INFINITY,
        },
        serial,
        isKnown ? answer.offset : null,
      );
    };
    this.#recordOpen = () => record({ kind: "unknown" });
    const onResult = (answer: OperationResult): void => {
      this.#recordOpen = null;
      if (answer.kind === "not-tried") this.#directory.failed(this.#directory.current);
      else record(answer);
      this.#next();
    };
    if (input.kind === "describe") this.#describe(input.name, onResult);
    else this.#write(input, serial, onResult);
  }

  #draw(): { world: World; input: TopicInput; serial: number } {
    const prng = this.#prng;
    const name = TOPIC_NAMES[prng.below(TOPIC_NAMES.length)] ?? "orders";
    const drawn = prng.below(10);
    const serial = this.#world.nextSerial();
    const count = 1 + prng.below(MAX_PARTITIONS);
    let input: TopicInput = { kind: "describe", name };
    if (drawn < 3) input = { kind: "create", name, partitions: count };
    else if (drawn < 5) input = { kind: "delete", name };
    else if (drawn < 6) input = { kind: "grow", name, count };
    return { world: this.#world, input, serial };
  }

  #write(
    input: Exclude<TopicInput, { kind: "describe" }>,
    serial: number,
    onResult: (result: OperationResult) => void,
  ): void {
    if (input.kind === "create") this.#world.checker.attempt(serial, input.partitions);
    const timeoutMs = TIMEOUTS_MS[this.#prng.below(TIMEOUTS_MS.length)] ?? 5000;
    const { api, body } = requestOf(input, {
      serial,
      replicationFactor: 1 + this.#prng.below(3),
      timeoutMs,
    });
    const onBody = (answer: unknown, offset: number | null, report = onResult): void => {
      const outcome = outcomeOf(input, answer);
      this.#world.countResponse(api, outcome.errorCode);
      if (outcome.errorCode === ErrorCode.NOT_CONTROLLER)
        this.#directory.failed(this.#directory.current);
      report(
        outcome.output === null
          ? { kind: "unknown" }
          : { kind: "output", output: outcome.output, offset },
      );
    };
    const onKafka = (answer: unknown): void => {
      if (answer !== null) onBody(answer, null);
      else {
        this.#directory.failed(this.#directory.current);
        onResult({ kind: "unknown" });
      }
    };
    if (this.#path !== "gateway") {
      this.#callKafka(api, body, onKafka);
      return;
    }
    const request = { kind: "write", sender: null, api, body } as const;
    const idempotency = this.#keyed.draw(serial);
    if (idempotency === null) this.#callGateway(request, onResult, onBody);
    else this.#callUnderKey({ ...request, idempotency }, onResult, onBody);
  }

  /** The refusal of a retry does not tell whether an earlier attempt was applied. */
  #callUnderKey(
    request: KeyedWrite,
    onResult: (result: OperationResult) => void,
    onBody: (
      body: unknown,
      offset: number | null,
      onResult: (result: OperationResult) => void,
    ) => void,
  ): void {
    this.#keyed.send(request, ({ reply, isOpen }) => {
      if (reply?.kind === "written") {
        onBody(reply.body, reply.offset, (answer) => {
          const isDone = answer.kind === "output" && DONE.includes(answer.output.kind);
          onResult(isOpen && !isDone ? { kind: "unknown" } : answer);
        });
      } else if (isOpen) onResult({ kind: "unknown" });
      else onResult({ kind: "not-tried" });
    });
  }

  #callGateway(
    request: { kind: "write"; sender: null; api: WriteApi; body: unknown },
    onResult: (result: OperationResult) => void,
    onBody: (body: unknown, offset: number) => void,
  ): void {
    this.#ask(request, (reply) => {
      if (reply === null) onResult({ kind: "unknown" });
      else if (reply.kind === "written") onBody(reply.body, reply.offset);
      else if (reply.kind === "refused") onResult({ kind: "unknown" });
      else onResult({ kind: "not-tried" });
    });
  }

  #describe(name: string, onResult: (result: OperationResult) => void): void {
    this.#ask({ kind: "read", sender: null, read: { what: "topic", name } }, (reply) => {
      if (reply?.kind !== "result" || reply.result.what !== "topic") {
        onResult({ kind: "not-tried" });
        return;
      }
      const { topic, partitions } = reply.result;
      if (topic !== null && topic.partitionCount !== partitions.length) {
        const fact = `${name} has ${topic.partitionCount} partitions and ${partitions.length} are returned`;
        this.#world.stop("atomic-batches", fact);
      }
      const described =
        topic === null ? null : { topicId: topic.topicId, partitions: partitions.length };
      onResult({
        kind: "output",
        output: { kind: "described", topic: described },
        offset: reply.offset,
      });
    });
  }

  #ask(
    request: Parameters<World["gateway"]["call"]>[2],
    done: (reply: ApiReply | null) => void,
  ): void {
    const target = this.#directory.current;
    const onReply = (reply: ApiReply | null): void => {
      this.#directory.onReply(target, reply);
      if (reply?.kind === "refused")
        this.#world.countResponse(request.kind, ErrorCode[reply.error]);
      this.#world.coverage.count(`gateway ${request.kind}: ${reply?.kind ?? "no answer"}`);
      done(reply);
    };
    this.#world.gateway.call(this.id, target, request, onReply, this.#patienceMs);
  }

  #readSomething(): void {
    const reads: MetadataRead[] = [
      { what: "cluster" },
      { what: "brokers" },
      { what: "quorum" },
      { what: "topics", page: { after: null, limit: 4 } },
      { what: "broker", brokerId: 101 },
    ];
    const read = reads[this.#prng.below(reads.length)] ?? { what: "cluster" };
    this.#ask({ kind: "read", sender: null, read }, () => this.#next());
  }

  /** Reads the log as a subscriber does: only committed records may be returned. */
  #readLog(): void {
    const fromOffset = this.#prng.below(Math.max(1, this.#world.committedEndOffset + 20));
    const maxWaitMs = this.#prng.below(2) * 200;
    const form = this.#prng.below(2) === 0 ? "raw" : "records";
    this.#ask(
      { kind: "log", sender: null, form, fromOffset, maxRecords: 50, maxWaitMs },
      (reply) => {
        if (reply?.kind === "log") {
          for (const batch of readBatches(reply.raw))
            this.#world.checker.served(entryOf(batch), this.id);
          const last = reply.records.at(-1);
          if (last !== undefined && last.offset >= this.#world.committedEndOffset) {
            this.#world.stop("observers-see-committed", `the log is read up to ${last.offset}`);
          }
        }
        this.#next();
      },
    );
  }

  #openLink(): KafkaLink {
    const target = this.#directory.current;
    if (this.#link === null || this.#link.isBroken || this.#link.controllerId !== target) {
      this.#link?.close();
      this.#link = new KafkaLink(this.#world, this.id, target);
    }
    return this.#link;
  }

  /**
   * Sends a request over a connection of its own or in an Envelope. `done` gets null when the
   * outcome is unknown.
   */
  #callKafka<N extends ApiName>(api: N, body: unknown, done: (body: unknown) => void): void {
    const link = this.#openLink();
    const timeout = this.#world.scheduler.after(this.#patienceMs, () => link.close());
    const onEnd = (response: unknown): void => {
      this.#world.scheduler.cancel(timeout);
      done(response);
    };
    if (this.#path === "kafka") link.call(api, body as RequestInit<N>, onEnd);
    else callInEnvelope(link, { api, body: body as RequestInit<N>, onEnd });
  }
}

interface RequestDetails {
  readonly serial: number;
  readonly replicationFactor: number;
  readonly timeoutMs: number;
}

function requestOf(
  input: Exclude<TopicInput, { kind: "describe" }>,
  { serial, replicationFactor, timeoutMs }: RequestDetails,
): { api: "createTopics" | "deleteTopics" | "createPartitions"; body: unknown } {
  const { name } = input;
  switch (input.kind) {
    case "create": {
      const configs = [
        { name: SERIAL_CONFIG, value: String(serial) },
        { name: "min.insync.replicas", value: "2" },
      ];
      const topic = { name, numPartitions: input.partitions, replicationFactor, configs };
      return { api: "createTopics", body: { topics: [topic], timeoutMs } };
    }
    case "delete":
      return { api: "deleteTopics", body: { topics: [{ name }], timeoutMs } };
    case "grow": {
      const topic = { name, count: input.count, assignments: null };
      return { api: "createPartitions", body: { topics: [topic], timeoutMs } };
    }
  }
}
