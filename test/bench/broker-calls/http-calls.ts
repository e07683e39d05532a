/**
 * The calls of a broker through Quorate's HTTP API. They use `node:http`, because `fetch` would
 * take much more CPU time than the Kafka client of the other side.
 */

import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Watch } from "../../../client/calls/watch.ts";
import { LOOPBACK } from "../../../host/ports.ts";
import { Quorate } from "../../harness/quorate.ts";
import { APACHE_RELEASE } from "../side/apache-side.ts";
import { withNpmStart } from "../start/npm-start.ts";
import {
  type Arrivals,
  type Caller,
  type Controllers,
  FIRST_BROKER_ID,
  LONG_SESSIONS,
  type Replicas,
  type WithControllers,
} from "./calls.ts";

interface Gateway {
  readonly clusterUrl: URL;
  readonly token?: string;
}

/**
 * Asked for each connection, because the leader can change while another system has its turn. A
 * follower's gateway would forward every call, and the figures would silently include that hop.
 */
type FindGateway = () => Gateway | Promise<Gateway>;

export const withSelfHosted: WithControllers = async (use) => {
  const quorate = await Quorate.start({ release: APACHE_RELEASE, properties: LONG_SESSIONS });
  try {
    await withGateway(() => activeGateway(quorate), use);
  } finally {
    await quorate.close();
  }
};

export async function activeGateway(quorate: Quorate): Promise<Gateway> {
  const { baseUrl } = await quorate.active();
  return { clusterUrl: new URL(`/kafka/v3/clusters/${quorate.clusterId}`, baseUrl) };
}

/** `npm start` runs the Worker as it is deployed, without the counters that tests add. */
export const withWorker: WithControllers = (use) =>
  withNpmStart({ checkout: join(import.meta.dirname, "../../..") }, (started) =>
    withGateway(() => started, use),
  );

async function withGateway(find: FindGateway, use: Parameters<WithControllers>[0]): Promise<void> {
  using controllers = httpControllers(find);
  await use(controllers);
}

export function httpControllers(find: FindGateway): Controllers & Disposable {
  const closing = new DisposableStack();
  return {
    connect: async () => new HttpCaller(await find()).open(),
    async join(brokerId) {
      const caller = new HttpCaller(await find());
      await caller.join(brokerId).finally(() => caller.close());
    },
    async follow(brokerId, arrivals) {
      const caller = new HttpCaller(await find());
      const closed = new AbortController();
      arrivals.onClose(() => {
        closed.abort();
        caller.close();
      });
      closing.defer(() => arrivals.close());
      return caller.follow(brokerId, arrivals, closed.signal);
    },
    [Symbol.dispose]: () => closing.dispose(),
  };
}

class HttpCaller implements Caller {
  readonly #gateway: Gateway;
  readonly #agent = new Agent({ keepAlive: true });
  /** From the last response. */
  #offset: number | null = null;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  async open(): Promise<this> {
    await this.send("GET", `/brokers/${FIRST_BROKER_ID}`);
    return this;
  }

  async join(brokerId: number): Promise<void> {
    const { broker_epoch } = JSON.parse(await this.#register(brokerId));
    const heartbeat = { broker_epoch, current_metadata_offset: Number.MAX_SAFE_INTEGER };
    await this.send("POST", `/brokers/${brokerId}/heartbeats`, heartbeat);
  }

  async follow(brokerId: number, arrivals: Arrivals, signal: AbortSignal): Promise<void> {
    const watch = new Watch(async ({ position = "", waitMs }) => {
      const query = `broker=${brokerId}&position=${position}&wait_ms=${waitMs}`;
      return { value: JSON.parse(await this.send("GET", `/updates?${query}`)) };
    });
    while (!watch.isWaiting) await watch.next(signal);
    const report = async (): Promise<void> => {
      while (!signal.aborted) {
        for (const event of (await watch.next(signal)).flatMap(({ events }) => events))
          if (event.type === "TOPIC") arrivals.add(event.topic_name);
      }
    };
    report().catch((error) => arrivals.fail(error));
  }

  async register(brokerId: number): Promise<void> {
    await this.#register(brokerId);
  }

  /** The fields that a `BrokerSession` sends. */
  #register(brokerId: number): Promise<string> {
    return this.send("POST", "/brokers", {
      broker_id: brokerId,
      incarnation_id: crypto.randomUUID(),
      listeners: [{ name: "PLAINTEXT", host: LOOPBACK, port: 9092 }],
      log_dirs: [crypto.randomUUID()],
      observed_offset: this.#offset,
    });
  }

  async unregister(brokerId: number): Promise<void> {
    await this.send("POST", `/brokers/${brokerId}:unregister`);
  }

  async createTopic(name: string, replicas: Replicas): Promise<void> {
    const topic = { topic_name: name, replicas_assignments: { ...replicas } };
    await this.send("POST", "/topics", topic);
  }

  async deleteTopic(name: string): Promise<void> {
    await this.send("DELETE", `/topics/${name}`);
  }

  /** Returns the body of the response. */
  async send(method: string, path: string, body?: object): Promise<string> {
    const { clusterUrl, token } = this.#gateway;
    const headers = {
      ...(body && { "Content-Type": "application/json" }),
      ...(token && { Authorization: `Bearer ${token}` }),
    };
    const sent = request(clusterUrl.href + path, { method, headers, agent: this.#agent });
    sent.end(body && JSON.stringify(body));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const received = await text(response);
    const {
      statusCode = 500,
      headers: { "quorate-offset": offset },
    } = response;
    if (statusCode >= 300) throw new Error(`${method} ${path}: ${statusCode} ${received}`);
    if (offset !== undefined) this.#offset = Number(offset);
    return received;
  }

  close(): void {
    this.#agent.destroy();
  }
}
