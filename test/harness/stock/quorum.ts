/** What a cluster of stock brokers needs from its three controllers. */

import type { Link } from "../network/link.ts";
import type { KafkaSide } from "../side/kafka-side.ts";
import type { BridgeProcess } from "./bridge-process.ts";

export type Properties = Readonly<Record<string, string>>;

export const CONTROLLER_IDS = [1, 2, 3];
/**
 * The host that controllers advertise. Each broker resolves it to a loopback address of its own,
 * where its route begins.
 */
export const CONTROLLER_HOST = "localhost";

export interface QuorumOptions {
  readonly folder: string;
  /** The release of Kafka, such as `3.9`, whose metadata.version the cluster gets. */
  readonly release: string;
  readonly properties: Properties;
}

/** The path from one broker to the controllers. */
export interface Route {
  readonly link: Link;
  /** Only under Miniflare. */
  readonly bridge?: BridgeProcess;
}

/** The ports of the members are PLAINTEXT, and no fault of a route affects them. */
export interface Quorum extends KafkaSide {
  /** The ports that the controllers advertise. */
  readonly ports: readonly number[];
  /** What a broker needs to connect, apart from the addresses. */
  readonly brokerProperties: Properties;
  /** The HTTP API, with the token of an administrator if it needs one. Null for Apache. */
  readonly http: { readonly url: string; readonly token?: string } | null;
  /** Together they have the metrics of all controllers. Empty for Apache. */
  readonly metricsUrls: readonly string[];
  /** The log lines of all runs of the controllers, oldest first. Empty for Apache. */
  readonly lines: readonly Readonly<Record<string, unknown>>[];
  /** Makes the controllers reachable at their ports on a loopback address. */
  openRoute(address: string): Promise<Route>;
}
