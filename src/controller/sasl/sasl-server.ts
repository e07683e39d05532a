/** What the SASL sessions of a controller share: the mechanisms with their credentials, and the limit on wrong secrets. */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { networkOf } from "../../base/ip-address.ts";
import { RateLimit } from "../../limits/rate-limit.ts";
import type { MechanismConfig } from "../properties/sasl-config.ts";
import type { ControllerMetrics } from "../quorum/controller-metrics.ts";
import { clipped } from "../quorum/event-lines.ts";
import { verifyPlain } from "./plain-server.ts";
import { type MechanismServer, type SaslOutcome, violation } from "./sasl-outcome.ts";
import type { SaslParts } from "./sasl-parts.ts";
import { ScramCredentials } from "./scram-credentials.ts";
import { scramServer } from "./scram-server.ts";
import type { SecretRandom } from "./secret-random.ts";

const FAILURES_PER_SECOND_OF_ACCOUNT = 1;
/** Much higher, so that one client with an old password does not lock out the others at its address. */
const FAILURES_PER_SECOND_OF_NETWORK = 20;
const BURST = { burstSeconds: 20 };
const MAX_FAILED_ADDRESSES = 10_000;
const TOO_MANY_FAILURES = violation("too many failed authentications from this address");

export class SaslServer {
  readonly #random: SecretRandom;
  readonly #metrics: ControllerMetrics;
  readonly #parts: () => SaslParts | null;
  readonly #credentials: ScramCredentials;
  /** For each account at each address: failures elsewhere must not lock out a voter. */
  readonly #ofAccount = new RateLimit(FAILURES_PER_SECOND_OF_ACCOUNT, BURST);
  /** An IPv6 client can use many addresses of its network. */
  readonly #ofNetwork = new RateLimit(FAILURES_PER_SECOND_OF_NETWORK, BURST);
  /** When each address last sent a wrong secret. Only these are refused: voters and brokers can be in the same network. */
  readonly #failedMs = new BoundedCache<string, number>(MAX_FAILED_ADDRESSES);

  /** `parts` returns null while the controller is unformatted or recovers. */
  constructor(random: SecretRandom, metrics: ControllerMetrics, parts: () => SaslParts | null) {
    this.#random = random;
    this.#metrics = metrics;
    this.#parts = parts;
    this.#credentials = new ScramCredentials(random, parts);
  }

  /** Begins an exchange with the client at `host`. */
  begin({ mechanism, options }: MechanismConfig, host: string): MechanismServer {
    const shared = { options, credentials: this.#credentials, random: this.#random };
    const scram = mechanism === "PLAIN" ? null : scramServer({ ...shared, mechanism });
    const parts = this.#parts;
    const limited = this.#limited.bind(this);
    return function* onMessage(bytes, nowMs) {
      const outcome =
        scram === null
          ? verifyPlain(bytes, { options, parts: parts(), host, nowMs })
          : yield* scram(bytes, nowMs);
      return limited(outcome, host, nowMs);
    };
  }

  /** Beyond the limit the right secret fails like a wrong one, so that parallel connections do not speed up guessing. */
  #limited(outcome: SaslOutcome, host: string, nowMs: number): SaslOutcome {
    if (outcome.kind === "challenge" || outcome.account === undefined) return outcome;
    const network = networkOf(host);
    const account = `${host} ${clipped(outcome.account)}`;
    const failedMs = this.#failedMs.get(host) ?? Number.NEGATIVE_INFINITY;
    const hasFailed = nowMs - failedMs < 1000 * BURST.burstSeconds;
    if (
      (hasFailed && !this.#ofNetwork.allows(network, nowMs)) ||
      !this.#ofAccount.allows(account, nowMs)
    ) {
      this.#metrics.exceededLimits["failed-authentications"] += 1;
      return TOO_MANY_FAILURES;
    }
    if (outcome.kind === "failure") {
      this.#failedMs.set(host, nowMs);
      this.#ofNetwork.take(network, nowMs);
      this.#ofAccount.charge(account, 1, nowMs);
    }
    return outcome;
  }
}
