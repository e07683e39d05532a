/**
 * A broker as in examples/broker: its replication and a `BrokerSession`, on a disk in memory. A
 * supervisor starts it again after each end, and may report that end first.
 */

import {
  BrokerSession,
  type QuorateError,
  type Replica,
  type ReplicaId,
} from "../../../../client/quorate-client.ts";
import type { Message, MessageLog } from "../../../../examples/broker/message-log.ts";
import { Partition } from "../../../../examples/broker/partition.ts";
import { pick } from "../../pick.ts";
import type { BrokerResponses } from "../checks/broker-responses.ts";
import { checkCache } from "../checks/caches.ts";
import type { Leaders } from "../checks/leaders.ts";
import { Program, sleep } from "../platform/clock.ts";
import type { HttpWorld } from "../world.ts";

/** Only this topic has messages. */
export const TOPIC = "messages";
export const PARTITION_IDS = [0, 1, 2];

type Checks = { readonly leaders: Leaders; readonly responses: BrokerResponses };

class MemoryLog implements Pick<MessageLog, "messages" | "endOffset" | "append" | "truncate"> {
  readonly messages: Message[] = [];
  flushedEndOffset = 0;

  get endOffset(): number {
    return this.messages.length;
  }

  append(messages: readonly Message[]): void {
    this.messages.push(...messages);
  }

  truncate(endOffset: number): void {
    this.messages.length = endOffset;
    this.flushedEndOffset = Math.min(this.flushedEndOffset, endOffset);
  }
}

export class Broker extends Program {
  readonly id: number;
  /** The replicas of the current process, by partition. */
  readonly partitions = new Map<number, Partition>();
  session: BrokerSession | null = null;
  state: "down" | "starting" | "serving" | "stopping" = "down";
  /** While this is true, its fetches get no response. */
  isSlow = false;
  /** While this is true, its supervisor starts no new process. */
  staysDown = false;
  readonly #supervisor: Program;
  #token = "";
  #incarnationId = "";
  #hasPower = true;
  readonly #world: HttpWorld;
  readonly #checks: Checks;
  readonly #logs = PARTITION_IDS.map(() => new MemoryLog());
  #identity: string | null = null;

  constructor(world: HttpWorld, id: number, checks: Checks) {
    super(`broker ${id}`);
    this.id = id;
    this.#world = world;
    this.#checks = checks;
    this.#supervisor = new Program(`supervisor ${id}`);
  }

  async supervise(token: string): Promise<void> {
    const { clock, prng, plan } = this.#world;
    this.#token = token;
    for (;;) {
      await clock.until(() => !this.#world.isLull && !this.staysDown);
      const { exits } = this;
      this.#incarnationId = crypto.randomUUID();
      this.#hasPower = true;
      clock.after(this, 0, () => this.#run(token));
      await clock.until(() => this.exits > exits);
      if (plan.supervisedIds.includes(this.id) && this.#hasPower) {
        const reported = this.report();
        if (prng.below(2) === 0) await clock.until(reported);
      }
      await sleep(pick(prng, [0, 100, 500, 3000]));
    }
  }

  /** Reports the newest process as crashed. Returns a test for the end of the request. */
  report(): () => boolean {
    const world = this.#world;
    const { brokers } = world.client({ token: this.#token, maxTries: 3 });
    const incarnationId = this.#incarnationId;
    let hasEnded = false;
    this.#checks.responses.onReport(incarnationId);
    world.clock.after(this.#supervisor, 0, async () => {
      const outcome = await brokers.reportCrash(this.id, incarnationId).then(
        ({ value }) => value.outcome,
        (error: QuorateError) => (error.errorCode === 40903 ? "late" : "failed"),
      );
      world.coverage.count(`report ${outcome}`);
      hasEnded = true;
    });
    return () => hasEnded;
  }

  /** Begins a controlled shutdown, if the broker is serving. */
  stop(): void {
    this.#world.clock.after(this, 0, async () => {
      if (this.state !== "serving") return;
      this.state = "stopping";
      await this.session?.shutDown(() => {
        for (const log of this.#logs) log.flushedEndOffset = log.endOffset;
      });
    });
  }

  /** Its supervisor is on the same machine, so nobody reports this. */
  losePower(): void {
    this.#hasPower = false;
    this.exit();
    for (const log of this.#logs) log.truncate(log.flushedEndOffset);
    this.#world.coverage.count("unflushed messages lost");
  }

  override exit(): void {
    this.state = "down";
    this.session = null;
    this.partitions.clear();
    super.exit();
  }

  async #run(token: string): Promise<void> {
    const world = this.#world;
    const session = this.#newSession(token);
    this.session = session;
    this.state = "starting";
    checkCache(world, session.cache, { brokerId: this.id });
    try {
      await session.start();
      this.state = "serving";
      world.log(`serves with epoch ${session.brokerEpoch}`);
      await session.ended();
      world.log("has shut down");
      this.#checks.responses.onShutDown(this.id, session.brokerEpoch);
    } catch (error) {
      // No two processes run with one id, and no operator unregisters these brokers.
      world.fail("session-ends-with-cause", `${this.name} ends: ${error}`);
    }
    this.exit();
  }

  #newSession(token: string): BrokerSession {
    const world = this.#world;
    const without = world.plan.socketIds.includes(this.id) ? undefined : "Upgrade";
    const onGone = ({ topicId }: ReplicaId) => {
      if (world.committed.view.topicById(topicId) !== null)
        world.fail("acknowledged-messages-stay", `${this.name} is told to drop ${topicId}`);
    };
    return new BrokerSession(world.client({ token, without }), {
      brokerId: this.id,
      listeners: [{ name: "HTTP", host: "brokers.test", port: this.id }],
      incarnationId: this.#incarnationId,
      heartbeatIntervalMs: world.plan.heartbeatIntervalMs,
      // Longer than all faults, so that a timeout is no cause of an end.
      timeoutMs: 600_000,
      store: {
        read: () => this.#identity,
        write: (text) => {
          this.#identity = text;
        },
      },
      onReplica: (replica) => replica.topicName === TOPIC && this.#update(replica),
      onRemoved: onGone,
      onStray: onGone,
      onError: (error) => world.log(String(error)),
    });
  }

  #update(replica: Replica): void {
    const { partitionId, leaderId, isr, requiredIds } = replica;
    const log = this.#logs[partitionId] as unknown as MessageLog;
    const partition =
      this.partitions.get(partitionId) ?? new Partition(this.session!, this.id, replica, log);
    this.partitions.set(partitionId, partition);
    partition.update(replica);
    this.#world.log(
      `partition ${partitionId}: leader ${leaderId}, ISR ${isr}, requires ${requiredIds}`,
    );
    this.#checks.leaders.check();
  }
}
