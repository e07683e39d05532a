/**
 * What a controller stores when it is formatted: its identity, the initial voters and the bootstrap
 * records.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { FirstAccessToken } from "./access-tokens.ts";
import type { ControllerEndpoint } from "./controller-facts.ts";
import type { RestoreOrigin } from "./restore.ts";

export interface InitialVoter extends ControllerEndpoint {
  readonly directoryId: Uuid;
  /**
   * The listener at `host` and `port`. If absent, the one that voters use: the first of
   * controller.listener.names.
   */
  readonly listenerName?: string;
}

/**
 * A SCRAM credential of `--add-scram`, as in a UserScramCredentialRecord. Bytes are hexadecimal.
 */
export interface BootstrapCredential {
  readonly name: string;
  readonly mechanism: number;
  readonly salt: string;
  readonly storedKey: string;
  readonly serverKey: string;
  readonly iterations: number;
}

/**
 * Takes the place of the properties for a controller that a gateway has created for a running
 * quorum.
 */
export interface Joining {
  /** The address at which brokers reach this controller. */
  readonly host: string;
  readonly port: number;
  /**
   * The first voters of the cluster, whose addresses stay in controller.quorum.bootstrap.servers of
   * the brokers.
   */
  readonly bootstrapEndpoints: readonly ControllerEndpoint[];
}

/**
 * The parameters with which a controller is formatted, as `kafka-storage format` does. The levels,
 * the credentials and the access token are the bootstrap records: only those of the first leader
 * reach the log.
 */
export interface FormatDocument {
  /** Any string. */
  readonly clusterId: string;
  /**
   * The identity of a controller that was formatted alone. Its listeners, static voters and
   * bootstrap servers are in its properties. Absent when all controllers get the same document:
   * each of them is one of `controllers`.
   */
  readonly node?: { readonly id: number; readonly directoryId: Uuid };
  /**
   * Only with `node`, for `quorate follow`: the controller copies the log of the quorum, and never
   * takes part in it.
   */
  readonly isFollower?: true;
  /** Only with `node`. `controllers` are then the other voters at the time of the formatting. */
  readonly joining?: Joining;
  /**
   * The initial voters, which the first leader writes to the log (kraft.version 1). Without any,
   * the voters are those of controller.quorum.voters (kraft.version 0), or else the controller
   * learns them from the log of the leader.
   */
  readonly controllers: readonly InitialVoter[];
  readonly metadataVersion: number;
  /**
   * Finalized levels of the other features, by name, without those of level 0 and without
   * kraft.version.
   */
  readonly features: Readonly<Record<string, number>>;
  readonly scramCredentials?: readonly BootstrapCredential[];
  /** Null for a cluster without access tokens. */
  readonly accessToken: FirstAccessToken | null;
  /** Only for a cluster that began with a snapshot. The levels in this document are unused then. */
  readonly restore?: RestoreOrigin;
  /**
   * Only for an adopted controller: the highest level of each feature that its Apache release has
   * registered.
   */
  readonly apacheLevels?: Readonly<Record<string, number>>;
}
