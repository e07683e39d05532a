/** The calls that the case `broker-calls` makes, in either protocol. */

export const FIRST_BROKER_ID = 101;
/** The brokers send a single heartbeat and must stay unfenced. */
export const LONG_SESSIONS = { "broker.session.timeout.ms": "3600000" };

/** The brokers of each partition of a topic. */
export type Replicas = readonly number[][];

/** A connection to the active controller. Each method makes one request, and throws on failure. */
export interface Caller {
  register(brokerId: number): Promise<void>;
  unregister(brokerId: number): Promise<void>;
  createTopic(name: string, replicas: Replicas): Promise<void>;
  deleteTopic(name: string): Promise<void>;
  close(): void;
}

export interface Controllers {
  connect(): Promise<Caller>;
  /** Registers a broker and unfences it. */
  join(brokerId: number): Promise<void>;
  /**
   * Begins to fetch as that broker. Every topic that is created after this has resolved is reported
   * to `arrivals`, and so is a failure. Closing `arrivals` ends the fetches.
   */
  follow(brokerId: number, arrivals: Arrivals): Promise<void>;
}

/** Starts three controllers, and stops them when `use` has finished. */
export type WithControllers = (use: (controllers: Controllers) => Promise<void>) => Promise<void>;

/** The topics that are expected at one waiting broker. */
export class Arrivals {
  readonly #expected = new Map<string, PromiseWithResolvers<void>>();
  readonly #closing = new DisposableStack();
  #failure: Error | null = null;

  until(name: string): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const arrival = Promise.withResolvers<void>();
    this.#expected.set(name, arrival);
    return arrival.promise;
  }

  add(name: string): void {
    this.#expected.get(name)?.resolve();
    this.#expected.delete(name);
  }

  onClose(stopFetching: () => void): void {
    this.#closing.defer(stopFetching);
  }

  close(): void {
    this.#closing.dispose();
  }

  /** The broker has stopped fetching, so nothing more will arrive. */
  fail(error: Error): void {
    this.#failure = error;
    for (const { reject } of this.#expected.values()) reject(error);
  }
}
