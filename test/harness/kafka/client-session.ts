/**
 * A long-running JVM with Kafka clients, so that tests create load without starting a JVM for each
 * job. Results come from the clients themselves: a message counts as acknowledged only if its
 * producer got the acknowledgement.
 */
import type { Host } from "../network/host.ts";
import type { Ranges } from "./ranges.ts";
import { type RunningJob, SessionProcess } from "./session-process.ts";
import type { TopicDescription } from "./tool-output.ts";

/** The servers of a session's clients. */
interface SessionOptions {
  readonly jvmFlags?: readonly string[];
  /** Brokers, as `host:port,...`. */
  readonly brokers: string;
  /** Controllers, for requests with `via: "controllers"`. */
  readonly controllers?: string;
  /** The host in a test network on which the clients run. */
  readonly host?: Host;
}

/** The servers that an administrative request goes to. */
type Via = "brokers" | "controllers";

/** The results of produced messages; message i of a prefix has the value `<prefix>-<i>`. */
interface Produced {
  readonly sent: number;
  readonly acknowledged: Ranges;
  readonly failures: number;
  readonly lastError: string;
}

/** The messages that a consumer received, by prefix. */
interface Consumed {
  readonly consumed: number;
  readonly duplicates: number;
  readonly received: Readonly<Record<string, Ranges>>;
}

/** The quorum as the admin client describes it. */
interface QuorumView {
  readonly leader: number;
  readonly epoch: number;
  readonly highWatermark: number;
  readonly voters: readonly { readonly id: number; readonly logEndOffset: number }[];
  readonly observers: readonly { readonly id: number; readonly logEndOffset: number }[];
}

/** One attempt to create a topic under load. */
interface CreateEvent {
  readonly topic: string;
  readonly acknowledged: boolean;
  readonly error?: string;
  /** When the response arrived, on a monotonic clock of the session. */
  readonly endMs: number;
}

/** What the applications have felt of the messages of one period. */
export interface Waits {
  readonly sent: number;
  /** The error of each failed send. */
  readonly failedSends: readonly string[];
  /** The longest time from a send to its result. */
  readonly producerWaitMs: number;
  /** The longest time from a send until the consumer had the message. */
  readonly consumerWaitMs: number;
}

/**
 * Producers and a consumer in a group, all with Kafka's defaults, which include acks=all. They end
 * with the session.
 */
export interface Traffic {
  /**
   * Reports on the messages since the previous call, up to the next one that is sent. Waits until
   * each has failed or was acknowledged and consumed, and rejects if that takes five minutes.
   */
  takeWaits(): Promise<Waits>;
  /**
   * Reads the topic from its start, and returns the number of acknowledged messages that it lacks.
   */
  countLost(): Promise<number>;
}

/** What the clients that need a coordinator have felt in one period. */
export interface CommitWaits {
  /** The longest offset commit of each group. */
  readonly offsetWaitsMs: readonly number[];
  /** The longest transaction of each producer. */
  readonly transactionWaitsMs: readonly number[];
  /** How often a consumer had to give up its partitions. */
  readonly rebalances: number;
  /** The error of each failed offset commit or transaction. */
  readonly failures: readonly string[];
}

const TRAFFIC_TIMEOUT_MS = 300_000;
const START_TIMEOUT_MS = 120_000;
// Additional time for a response after the command's own timeout.
const ANSWER_MARGIN_MS = 60_000;

/** Typed calls to a session; they may overlap. */
export class ClientSession {
  readonly #process: SessionProcess;

  private constructor(process: SessionProcess) {
    this.#process = process;
  }

  /** Starts the JVM and waits until it accepts commands. The servers need not be reachable yet. */
  static async start(
    options: SessionOptions,
    timeoutMs = START_TIMEOUT_MS,
  ): Promise<ClientSession> {
    const { brokers, controllers = "-" } = options;
    return new ClientSession(
      await SessionProcess.start("Session.java", [brokers, controllers], timeoutMs, options),
    );
  }

  /** Creates a topic; rejects with a message that starts with the broker's error name. */
  async createTopic(
    topic: string,
    options: (
      | { readonly partitions: number; readonly replicationFactor: number }
      | { readonly assignments: readonly (readonly number[])[] }
    ) & { readonly configs?: Readonly<Record<string, string>> },
  ): Promise<void> {
    await this.ask("create", { topic, ...options });
  }

  /** Deletes a topic. */
  async deleteTopic(topic: string): Promise<void> {
    await this.ask("delete", { topic });
  }

  /** The names of all topics except internal ones, sorted. */
  async listTopics(): Promise<string[]> {
    return ((await this.ask("topics")) as { topics: string[] }).topics;
  }

  /** The partitions of a topic with their replicas. */
  async describeTopic(topic: string): Promise<TopicDescription> {
    return {
      topic,
      ...((await this.ask("describe", { topic })) as Omit<TopicDescription, "topic">),
    };
  }

  /** The nodes in the metadata of the clients: unfenced brokers, or voters from controllers. */
  async cluster(
    via: Via = "brokers",
  ): Promise<{ clusterId: string; controller: number; nodes: number[] }> {
    return (await this.ask("cluster", { via })) as Awaited<ReturnType<ClientSession["cluster"]>>;
  }

  /** The leader, epoch and replicas of the quorum. */
  async quorum(via: Via = "brokers"): Promise<QuorumView> {
    return (await this.ask("quorum", { via })) as QuorumView;
  }

  /** Produces `count` messages, by default with acks=all, and waits for all results. */
  async produce(
    topic: string,
    options: {
      readonly count: number;
      readonly prefix: string;
      /** Gives message i the key i. */
      readonly hasKeys?: boolean;
      readonly client?: Readonly<Record<string, string>>;
    },
    timeoutMs?: number,
  ): Promise<Produced> {
    return (await this.ask("produce", { topic, ...options }, timeoutMs)) as Produced;
  }

  /**
   * Consumes as a member of a group from its committed offset, until `count` messages or the
   * timeout.
   */
  async consume(
    topic: string,
    options: {
      readonly group: string;
      readonly count: number;
      readonly timeoutMs?: number;
      readonly isolation?: "read_committed" | "read_uncommitted";
      readonly client?: Readonly<Record<string, string>>;
    },
  ): Promise<Consumed> {
    const timeoutMs = options.timeoutMs ?? 60_000;
    const answer = await this.ask(
      "consume",
      { topic, ...options, timeoutMs },
      timeoutMs + ANSWER_MARGIN_MS,
    );
    return answer as Consumed;
  }

  /** Produces in transactions and aborts every `abortEvery`-th one. */
  async transact(
    topic: string,
    options: {
      readonly transactionalId: string;
      readonly prefix: string;
      readonly transactions: number;
      readonly messagesPerTransaction: number;
      readonly abortEvery?: number;
      /** Keeps the producer for the next call with this transactional id. */
      readonly staysOpen?: boolean;
      readonly client?: Readonly<Record<string, string>>;
    },
    timeoutMs?: number,
  ): Promise<{ committed: Ranges; aborted: number }> {
    const answer = await this.ask("transact", { topic, ...options }, timeoutMs);
    return answer as { committed: Ranges; aborted: number };
  }

  /** Creates topics `<prefix>-0`, `<prefix>-1` ... one after another until it is stopped. */
  createLoad(options: {
    readonly prefix: string;
    readonly partitions: number;
    readonly replicationFactor: number;
    readonly intervalMs?: number;
  }): RunningJob<CreateEvent, { failed: string[] }> {
    return this.#process.startJob("create-until-stopped", { intervalMs: 0, ...options });
  }

  /**
   * Returns the milliseconds that `clients` Admin clients with Kafka's defaults need to create
   * `topics` topics between them, each with one partition and three replicas. Rejects if a request
   * fails. Afterwards it deletes the topics, and waits until no broker has their logs.
   */
  async timeTopicCreation(clients: number, topics: number): Promise<number> {
    const answer = await this.ask("time-creation", { clients, topics });
    return (answer as { elapsedMs: number }).elapsedMs;
  }

  /** Produces a message every `intervalMs` until it is stopped. */
  produceLoad(
    topic: string,
    options: {
      readonly prefix: string;
      readonly intervalMs?: number;
      readonly client?: Readonly<Record<string, string>>;
    },
  ): RunningJob<never, Produced> {
    return this.#process.startJob("produce", { topic, intervalMs: 5, ...options });
  }

  /**
   * Sends a message every `intervalMs` to the partitions in turn, and consumes them. The producers
   * also take turns. A topic has at most one such load.
   */
  async startTraffic(
    topic: string,
    options: {
      readonly partitions: number;
      readonly intervalMs: number;
      readonly acks?: "1" | "all";
      /** One by default. */
      readonly producers?: number;
    },
  ): Promise<Traffic> {
    await this.ask("start-traffic", { topic, ...options }, TRAFFIC_TIMEOUT_MS);
    const ask = (command: string) => this.ask(command, { topic }, TRAFFIC_TIMEOUT_MS);
    return {
      takeWaits: async () => ((await ask("take-waits")) as { waits: Waits }).waits,
      countLost: async () => ((await ask("count-lost")) as { lost: number }).lost,
    };
  }

  /**
   * Starts a transactional producer and a consumer group for each partition, which commit with
   * pauses of `intervalMs`. The returned function waits for the next commit of each client, and
   * reports on the time since its previous call. A session has at most one such load.
   */
  async startCommits(
    topic: string,
    options: { readonly partitions: number; readonly intervalMs: number },
  ): Promise<() => Promise<CommitWaits>> {
    await this.ask("start-commits", { topic, ...options }, TRAFFIC_TIMEOUT_MS);
    return async () =>
      ((await this.ask("take-commit-waits", {}, TRAFFIC_TIMEOUT_MS)) as { waits: CommitWaits })
        .waits;
  }

  /** Moves the leadership of each partition to its preferred replica, if that is in sync. */
  async electPreferredLeaders(): Promise<void> {
    await this.ask("elect-preferred");
  }

  /** Sends a command without a method here and returns the fields of its response. */
  async ask(
    command: string,
    fields: Readonly<Record<string, unknown>> = {},
    timeoutMs?: number,
  ): Promise<unknown> {
    return await this.#process.ask(command, fields, timeoutMs);
  }

  /** Stops the JVM and waits until it has exited. */
  async close(): Promise<void> {
    await this.#process.close();
  }
}
