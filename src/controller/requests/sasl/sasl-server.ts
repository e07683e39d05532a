/**
 * Starts the PLAIN or SCRAM exchange for each SASL session, and limits failed logins across all of
 * them.
 */

import { FailedLogins } from "../../../limits/failed-logins.ts";
import type { MechanismConfig } from "../../config/properties/sasl-config.ts";
import type { ControllerMetrics } from "../../engine/reporting/controller-metrics.ts";
import { clipped } from "../../engine/reporting/event-lines.ts";
import { verifyPlain } from "./plain-server.ts";
import { type MechanismServer, type SaslOutcome, violation } from "./sasl-outcome.ts";
import type { SaslParts } from "./sasl-parts.ts";
import { ScramCredentials } from "./scram-credentials.ts";
import { scramServer } from "./scram-server.ts";
import type { SecretRandom } from "./secret-random.ts";

const TOO_MANY_FAILURES = violation("too many failed authentications from this address");

export class SaslServer {
  readonly #random: SecretRandom;
  readonly #metrics: ControllerMetrics;
  readonly #parts: () => SaslParts | null;
  readonly #credentials: ScramCredentials;
  readonly #failedLogins = new FailedLogins();

  /** `parts` returns null while the controller is unformatted or recovers. */
  constructor(random: SecretRandom, metrics: ControllerMetrics, parts: () => SaslParts | null) {
    this.#random = random;
    this.#metrics = metrics;
    this.#parts = parts;
    this.#credentials = new ScramCredentials(random, parts);
  }

  /** Begins an exchange with the client at `host`. */
  begin({ mechanism, options }: MechanismConfig, host: string): MechanismServer {
    const credentials = this.#credentials;
    const random = this.#random;
    const scram =
      mechanism === "PLAIN" ? null : scramServer({ options, credentials, random, mechanism });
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

  /**
   * Counts a failed login. Once the limit is reached, even the right secret fails, so that an
   * attacker cannot guess faster by using parallel connections.
   */
  #limited(outcome: SaslOutcome, host: string, nowMs: number): SaslOutcome {
    if (outcome.kind === "challenge" || outcome.account === undefined) return outcome;
    const account = clipped(outcome.account);
    if (this.#failedLogins.blockedMs(host, account, nowMs) > 0) {
      this.#metrics.exceededLimits["failed-authentications"] += 1;
      return TOO_MANY_FAILURES;
    }
    if (outcome.kind === "success") return outcome;
    return { ...outcome, delayMs: this.#failedLogins.recordFailure(host, account, nowMs) };
  }
}
