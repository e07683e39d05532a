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
 * The addresses for a controller that the gateway has added to a running quorum. A self-hosted
 * controller gets these from its properties instead.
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
 * The equivalent of the arguments to `kafka-storage format`. The feature levels, credentials and
 * access token become the bootstrap records, so only the first leader's values reach the log.
 */
export interface FormatDocument {
  /** Any string. */
  readonly clusterId: string;
  /**
   * Set if this controller was formatted on its own. Its listeners, static voters and bootstrap
   * servers are then in its properties. Absent if all the `controllers` share one document.
   */
  readonly node?: { readonly id: number; readonly directoryId: Uuid };
  /**
   * Marks a read replica (`quorate follow`), which copies a quorum's log but never joins it. This
   * is not Raft's follower role. Requires `node`.
   */
  readonly isFollower?: true;
  /**
   * Set for a controller that joins a hosted quorum. Requires `node`. `controllers` then lists the
   * other voters at the time of formatting.
   */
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
  /**
   * Set by `quorate format` with a named release. The cluster-wide min.insync.replicas then
   * defaults to 1, as with `kafka-storage.sh format`, instead of 2.
   */
  readonly hasApacheDefaults?: true;
  /**
   * Set if the command that has created the cluster also runs it, so that it may be the empty
   * successor of one that has lost its storage. Elections then begin above this epoch, which comes
   * from the clock, so no record can be mistaken for one that a broker has from the lost cluster.
   */
  readonly firstEpoch?: number;
  readonly scramCredentials?: readonly BootstrapCredential[];
  /** Null for a cluster without access tokens. */
  readonly accessToken: FirstAccessToken | null;
  /** Set if the cluster was restored from a snapshot. The feature levels above are then unused. */
  readonly restore?: RestoreOrigin;
  /**
   * Set if this controller has taken over an Apache controller's directory: the highest level of
   * each feature that the Apache controller had registered.
   */
  readonly apacheLevels?: Readonly<Record<string, number>>;
}
