// Checks whether a broker's listeners accept TCP connections. If they used to and now refuse them,
// the controller can fence the broker without waiting for its session to expire. The controller
// sends us the addresses from the broker's registration. A check sends no data, so it needs no
// credentials.

import { lookup } from "node:dns";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { type LookupFunction, Socket } from "node:net";
import { json } from "node:stream/consumers";
import {
  type ConnectOutcome,
  ListenerHistory,
  type ListenerReport,
  type ListenerRequest,
} from "../../src/state/brokers/listener-history.ts";
import { withPrivateUmask } from "../storage/secrets/private-files.ts";

interface Incarnation {
  /** The broker's epoch and addresses, as JSON. When they change, the history starts again. */
  readonly key: string;
  readonly history: ListenerHistory;
  /**
   * For each listener, the IP address that accepted a connection. Later checks use the same
   * address, because a refusal from a different machine would prove nothing.
   */
  readonly ips: (string | undefined)[];
}

const TIMEOUT_MS = 2000;
const MAX_BROKERS = 10_000;

export class ListenerChecker {
  /** By broker id, the least recently checked first. */
  readonly #incarnations = new Map<number, Incarnation>();
  #lookups: Promise<void> = Promise.resolve();

  async check(request: ListenerRequest): Promise<ListenerReport> {
    const { brokerId, epoch, addresses, isSuspected } = request;
    const { history, ips } = this.#incarnationOf(request);
    const outcomes = addresses.map(async ({ host, port }, index): Promise<ConnectOutcome> => {
      // An address that has never accepted cannot prove a crash, and its timeout would delay the
      // report.
      if (isSuspected && ips[index] === undefined) return "failed";
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const lookup = this.#lookupInTurn(signal);
      const socket = new Socket({ signal }).on("error", () => undefined);
      try {
        await once(socket.connect({ host: ips[index] ?? host, port, lookup }), "connect");
        ips[index] ??= socket.remoteAddress;
        return "accepted";
      } catch (error) {
        return (error as NodeJS.ErrnoException).code === "ECONNREFUSED" ? "refused" : "failed";
      } finally {
        socket.destroy();
      }
    });
    const state = history.add(await Promise.all(outcomes), isSuspected, performance.now());
    return { brokerId, epoch, state };
  }

  #incarnationOf({ brokerId, epoch, addresses }: ListenerRequest): Incarnation {
    const key = JSON.stringify([epoch, addresses]);
    const known = this.#incarnations.get(brokerId);
    const incarnation =
      known?.key === key ? known : { key, history: new ListenerHistory(), ips: [] };
    this.#incarnations.delete(brokerId);
    const [oldestId = -1] = this.#incarnations.keys();
    if (this.#incarnations.size >= MAX_BROKERS) this.#incarnations.delete(oldestId);
    this.#incarnations.set(brokerId, incarnation);
    return incarnation;
  }

  /**
   * Resolves brokers' names one at a time. Node runs only two lookups at once, and slow broker
   * names must not delay a connection to another controller.
   */
  #lookupInTurn(signal: AbortSignal): LookupFunction {
    return (host, options, callback) => {
      const run = (done: () => void): void => {
        if (signal.aborted) done();
        else
          lookup(host, options, (...result) => {
            done();
            callback(...result);
          });
      };
      this.#lookups = this.#lookups.then(() => new Promise<void>(run)).catch(() => undefined);
    };
  }
}

/**
 * Serves the checks of the Worker over HTTP, on a Unix socket in a private folder. It does not keep
 * the process running.
 */
export async function serveListenerChecks(path: string): Promise<Server> {
  const checker = new ListenerChecker();
  // Never close idle connections, or the Worker might send a request just as we close.
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    json(request)
      .then((body) => checker.check(body as ListenerRequest))
      .then((report) => response.end(JSON.stringify(report)))
      .catch(() => response.destroy());
  });
  server.on("error", () => undefined).on("connection", (socket) => socket.unref());
  rmSync(path, { force: true });
  withPrivateUmask(() => server.listen(path));
  await once(server, "listening");
  return server.unref();
}
