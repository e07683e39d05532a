/** Real `BrokerSession`s that store no messages, so that a follower is in sync immediately. */

import { BrokerSession, QuorateClient, type Replica } from "../../../client/quorate-client.ts";
import { LOOPBACK } from "../../../host/ports.ts";

interface Access {
  readonly url: string;
  readonly token: string;
}

export class Fleet {
  /** The brokers that were fenced although they were running. */
  readonly wronglyFencedIds = new Set<number>();
  /** The errors after which a session has continued, such as a timeout. */
  readonly errors: unknown[] = [];
  readonly #access: Access;
  readonly #running = new Map<number, { session: BrokerSession; crash: AbortController }>();
  /** What each broker keeps on its disk. */
  readonly #identities = new Map<number, string>();

  constructor(access: Access) {
    this.#access = access;
  }

  /** Resolves to the broker's epoch when it is unfenced. */
  async start(brokerId: number): Promise<number> {
    const crash = new AbortController();
    const session = new BrokerSession(new QuorateClient(this.#access), {
      brokerId,
      listeners: [{ name: "HTTP", host: LOOPBACK, port: 9092 }],
      signal: crash.signal,
      store: {
        read: () => this.#identities.get(brokerId) ?? null,
        write: (text) => void this.#identities.set(brokerId, text),
      },
      onReplica: () => undefined,
      onRemoved: () => undefined,
      onError: (error) => this.errors.push(error),
    });
    session.cache.onChange(({ changes }) => {
      for (const { before, after } of changes) {
        if (before?.type !== "BROKER" || after?.type !== "BROKER") continue;
        if (after.is_fenced && !before.is_fenced && this.#running.has(after.broker_id))
          this.wronglyFencedIds.add(after.broker_id);
      }
    });
    this.#running.set(brokerId, { session, crash });
    await session.start();
    return session.brokerEpoch;
  }

  crash(brokerId: number): void {
    this.#running.get(brokerId)?.crash.abort();
    this.#running.delete(brokerId);
  }

  sessions(): BrokerSession[] {
    return [...this.#running.values()].map(({ session }) => session);
  }

  /** Whether `test` holds for each replica, as its own broker sees it. */
  everyReplica(test: (replica: Replica) => boolean): boolean {
    return this.sessions().every((session) => session.replicas().every(test));
  }

  /** Each leader that knows of the broker's return proposes to add it to the ISRs. */
  expandIsrs(brokerId: number, brokerEpoch: number): void {
    for (const session of this.sessions())
      for (const replica of session.replicas())
        if (replica.isLeader && replica.replicaIds.includes(brokerId))
          session.expandIsr(replica, brokerId, brokerEpoch);
  }
}
