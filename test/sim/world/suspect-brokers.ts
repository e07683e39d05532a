/**
 * Follows the brokers that the controller may stop trusting at any moment. The records do not show
 * that in time: a broker can leave the ELRs in earlier batches than the one that says why.
 */

import type { RegistrationEvent } from "./observation.ts";

export class SuspectBrokers {
  /** Those that have lost unflushed messages, and have not registered since. */
  readonly powerless = new Set<number>();
  readonly #unclean = new Set<number>();
  /** One entry for each request without a known outcome. */
  readonly #unregistering: number[] = [];

  get ids(): number[] {
    return [...this.powerless, ...this.#unclean, ...this.#unregistering];
  }

  apply(brokerId: number, event: RegistrationEvent): void {
    if (event === "power-failure") this.powerless.add(brokerId);
    else if (event === "unclean-start") this.#unclean.add(brokerId);
    else if (event === "unregistration-requested") this.#unregistering.push(brokerId);
    else if (event === "unregistration-answered") {
      this.#unregistering.splice(this.#unregistering.indexOf(brokerId), 1);
      // Its next registration cannot prove a clean shutdown.
      this.#unclean.add(brokerId);
    } else for (const ids of [this.powerless, this.#unclean]) ids.delete(brokerId);
  }
}
