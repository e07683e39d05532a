/** Declares a metric that each controller reports. */

import type { ControllerFacts } from "../../../src/controller/call-data/controller-facts.ts";
import type { Sample } from "./text-format.ts";

export interface ControllerFamily {
  readonly name: string;
  readonly type: "gauge" | "counter";
  readonly help: string;
  /** Whether a self-hosted gateway exports this for all controllers, and not just its own. */
  readonly coversAllVoters?: true;
  /**
   * The value to report if the controller cannot authenticate the client. Any client can see it.
   */
  readonly whileBehind?: number;
  /**
   * Returns one value, or a sample for each set of additional labels; null when the controller has
   * no value.
   */
  read(facts: ControllerFacts): number | readonly Sample[] | null;
}

export type Read = ControllerFamily["read"];

export function gauge(name: string, help: string, read: Read): ControllerFamily {
  return { name, type: "gauge", help, read };
}

export function counter(name: string, help: string, read: Read): ControllerFamily {
  return { name, type: "counter", help, read };
}
