// Keeps a bridge's ports in step with the voters. Cloudflare bills each request, so we do not poll.
// Instead, `refresh` is called whenever a connection suggests that the voters may have changed.

import { setTimeout as wait } from "node:timers/promises";
import type { KafkaQuorum } from "../../client/generated/types.ts";
import { Backoff } from "../../client/http/backoff.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { isClusterLost, verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { printable } from "../output/table.ts";
import { LOOPBACK } from "../ports.ts";
import type { Bridge } from "./bridge.ts";
import { bootstrapEndpointsOf, endpointsOf } from "./endpoints.ts";

interface VoterFollowerOptions {
  readonly url: string;
  readonly clientOf: (token: string | undefined) => QuorateClient;
  readonly print: (line: string) => void;
}

/** The first pause is short, because a new voter can become leader moments after it is added. */
const PAUSES = { firstMs: 50, maxMs: 5000, hasJitter: false };
/** How often a read that the pacer delays asks for its turn. */
const TURN_POLL_MS = 500;

export class VoterFollower {
  readonly #options: VoterFollowerOptions;
  #bridge: Bridge | null = null;
  /** Kept between reads, because a new client needs another request to learn the cluster ID. */
  #reader: { readonly token: string | undefined; readonly client: QuorateClient } | null = null;
  #lines: readonly string[] = [];
  #isStale = false;
  #isReading = false;
  #hasClosedPort = false;

  constructor(options: VoterFollowerOptions) {
    this.#options = options;
  }

  /** Opens the ports of the quorum, and prints them. */
  async start(bridge: Bridge, quorum: KafkaQuorum): Promise<void> {
    await this.#apply(bridge, quorum);
    this.#bridge = bridge;
    if (this.#isStale) this.refresh();
  }

  /** Reads the voters in the background, until that succeeds and all their ports are open. */
  refresh(): void {
    this.#isStale = true;
    if (!this.#isReading && this.#bridge !== null) void this.#read(this.#bridge);
  }

  async #read(bridge: Bridge): Promise<void> {
    this.#isReading = true;
    const backoff = new Backoff(PAUSES);
    while (this.#isStale) {
      while (bridge.token.current() === null || !bridge.pacer.takeTurn("voters"))
        await wait(TURN_POLL_MS, undefined, { ref: false });
      this.#isStale = false;
      const quorum = await this.#quorum(bridge);
      if (quorum) await this.#apply(bridge, quorum);
      else this.#isStale = true;
      await wait(backoff.nextMs(), undefined, { ref: false });
      if (quorum && !this.#hasClosedPort) backoff.reset();
    }
    this.#isReading = false;
  }

  /** Returns null on failure. `Link` already logs an unreachable gateway or an invalid token. */
  async #quorum({ token, pacer }: Bridge): Promise<KafkaQuorum | null> {
    const text = token.current();
    if (text === null) return null;
    try {
      if (this.#reader === null || this.#reader.token !== text)
        this.#reader = { token: text, client: this.#options.clientOf(text) };
      const { value } = await this.#reader.client.quorum.get();
      pacer.onSuccess("voters");
      return value;
    } catch (error) {
      // Without authentication, an empty controller accepts connections, so `Link` sees no error.
      if (isClusterLost(error)) this.#printNew([printable(error.message)]);
      pacer.onFailure("voters");
      // The cluster may be created again with another ID.
      if (verdictOf(error) === 404) this.#reader = null;
      if (error instanceof QuorateError) token.onError(text, error);
      return null;
    }
  }

  async #apply(bridge: Bridge, quorum: KafkaQuorum): Promise<void> {
    const { url } = this.#options;
    const voters = endpointsOf(quorum);
    const ports = new Map(voters.map(({ id, port }) => [id, port]));
    const bootstrapPorts = bootstrapEndpointsOf(quorum).map(({ port }) => port);
    const failures = await bridge.follow(ports, bootstrapPorts);
    this.#hasClosedPort = failures.some(({ port }) => [...ports.values()].includes(port));
    this.#isStale ||= this.#hasClosedPort;
    const lines = [
      ...voters.flatMap(({ id, host, port }) => [
        `controller ${id}: ${LOOPBACK}:${port} -> ${url}`,
        ...(host === LOOPBACK || host === "localhost"
          ? []
          : [
              `Warning: brokers connect to ${host}:${port}. Make sure that this address reaches this bridge.`,
            ]),
      ]),
      ...failures.map(
        ({ port, error }) =>
          `Warning: cannot listen on port ${port}, to which brokers connect: ${error.message}. Free the port, or replace its voter with \`quorate voter replace --port\`.`,
      ),
    ];
    this.#printNew(lines);
  }

  #printNew(lines: readonly string[]): void {
    for (const line of lines) if (!this.#lines.includes(line)) this.#options.print(line);
    this.#lines = lines;
  }
}
