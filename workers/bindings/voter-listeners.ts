// The listeners for voters of `quorate start --processes`. workerd connects to them without a dialer, and authenticates both sides
// with TLS. Their addresses are in the bindings: the log has only those for brokers, and an empty controller has no log.

import type { DialRequest } from "./dial.ts";
import type { Env } from "./env.ts";

export const LOOPBACK = "127.0.0.1";

export class VoterListeners {
  /** Those of the controllers at the start of this process, by id. */
  readonly endpoints: ReadonlyMap<number, DialRequest>;
  readonly #env: Env;

  constructor(env: Env) {
    this.#env = env;
    const ports = Object.entries(env.VOTER_PORTS ?? {});
    this.endpoints = new Map(ports.map(([id, port]) => [Number(id), { host: LOOPBACK, port }]));
  }

  /** The listener of a controller. One that was added after the start of this process is found by its address for brokers. */
  endpointOf(id: number, advertised: DialRequest | null | undefined): DialRequest | null {
    const fixed = this.endpoints.get(id) ?? null;
    const port = advertised ? this.#env.VOTER_SLOTS?.[advertised.port] : undefined;
    // Another host name can lead to any port of this machine.
    if (port === undefined || (fixed !== null && advertised?.host !== LOOPBACK)) return fixed;
    return { host: LOOPBACK, port };
  }

  /** Throws unless the endpoint is that of another controller. */
  connect({ host, port }: DialRequest): Socket {
    const listener = this.#env[`VOTER_AT_${port}`];
    if (listener === undefined) throw new Error(`no other controller has the port ${port}`);
    return listener.connect(`${host}:${port}`);
  }
}

/** What opens the Kafka connections to other controllers; undefined on hosts whose controllers use links. */
export function dialerOf(env: Env): Env["DIALER"] | VoterListeners {
  return env.VOTER_PORTS === undefined ? env.DIALER : new VoterListeners(env);
}
