// The new controllers of a restore, an import or an export.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import { FIRST_CONTROLLER_ID } from "../../workers/bindings/placement.ts";
import { DEFAULT_KAFKA_PORT, LOOPBACK } from "../ports.ts";
import type { Risk } from "./checks.ts";
import type { Source } from "./source.ts";

/** A target whose checks have passed. */
export interface Target {
  readonly description: string;
  /** Tells the operator how the new controllers get their properties. */
  readonly propertiesAdvice: string;
  readonly controllers: readonly ControllerEndpoint[];
  /**
   * Whether the new controllers can have the listener of the former ones, with its security
   * protocol.
   */
  readonly keepsListener?: boolean;
  readonly risks?: readonly Risk[];
  /**
   * Makes the change. Returns what to do next, and the administrator's new token if there is one.
   */
  write(): Promise<{ readonly message: string; readonly accessToken: string | null }>;
}

export interface TargetOptions {
  readonly kafkaPort?: number | undefined;
  readonly controllers?: readonly ControllerEndpoint[] | undefined;
  readonly adminPrincipal?: string | undefined;
}

/** `preferred`, or if a broker has one of them, as many ids that no broker has. Ascending. */
export function freeIds(
  preferred: readonly number[],
  { brokerIds }: Pick<Source, "brokerIds">,
): readonly number[] {
  const taken = new Set(brokerIds);
  if (!preferred.some((id) => taken.has(id))) return preferred;
  const ids: number[] = [];
  for (let id = FIRST_CONTROLLER_ID; ids.length < preferred.length; id++)
    if (!taken.has(id)) ids.push(id);
  return ids;
}

/**
 * The port of the first new controller: by default the lowest one at which brokers look for the
 * former ones.
 */
export function firstPort(source: Source, { kafkaPort, controllers }: TargetOptions): number {
  const former = source.bootstrapServers.length > 0 ? source.bootstrapServers : source.controllers;
  const [lowest = DEFAULT_KAFKA_PORT] = former.map(({ port }) => port).sort((a, b) => a - b);
  return kafkaPort ?? controllers?.[0]?.port ?? lowest;
}

/**
 * The addresses at which brokers reach the Quorate controllers `ids`. Throws if `--controllers` has
 * other ids.
 */
export function endpointsFor(
  ids: readonly number[],
  source: Source,
  options: TargetOptions,
): readonly ControllerEndpoint[] {
  const port = firstPort(source, options);
  const { controllers = ids.map((id, i) => ({ id, host: LOOPBACK, port: port + i })) } = options;
  if (controllers.map(({ id }) => id).join() === ids.join()) return controllers;
  throw new Error(`Invalid --controllers. Expected the ids ${ids.join(", ")}.`);
}
