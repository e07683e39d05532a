/**
 * A node's events, effects and options, except for gateway calls, which `node-event.ts` adds. The
 * types of those calls are inferred from handlers that use the node's parts, so a part that
 * imported them would create a cycle.
 */

import type { Damage } from "../../base/damage-error.ts";
import type { LimitName } from "../../limits/limit-counts.ts";
import type { IsolateMemory } from "../../limits/memory-budget.ts";
import type { Address } from "../../raft/membership/peer-endpoints.ts";
import type { ElectionState } from "../../raft/storage/election-store.ts";
import type { EpochEnd } from "../../raft/storage/raft-log.ts";
import type { ListenerCheck } from "../../state/brokers/listener-checks.ts";
import type { ListenerReport } from "../../state/brokers/listener-history.ts";
import type { FaultCounts } from "../call-data/faults.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { ParkedState } from "../call-data/parked.ts";
import type { RelayedCallEffect } from "../call-data/relayed-call.ts";
import type { RestoreOrigin } from "../call-data/restore.ts";
import type { KeptByHost } from "../config/kept-properties.ts";
import type { LogFields } from "../engine/reporting/event-lines.ts";
import type { QuorumChange } from "../engine/reporting/event-log.ts";
import type { PeerSoftware } from "../quorum/apache-peers.ts";
import type { RegionRanks } from "../quorum/leader-ranks.ts";
import type { PeerCall } from "../quorum/peers/peer-messages.ts";
import type { PeerProblem } from "../quorum/peers/peer-monitor.ts";
import type { ConnectionSource } from "../requests/kafka/kafka-connection.ts";

export type PartEvent =
  /** A new Kafka connection. */
  | ({ kind: "connected"; connectionId: number } & ConnectionSource)
  /** Bytes of a connection, in pieces of any size. The node may keep the array. */
  | { kind: "bytes"; connectionId: number; bytes: Uint8Array }
  /**
   * A connection has ended. Not sent after a `close` effect. `limit` is set if the host closed the
   * connection for exceeding that limit.
   */
  | { kind: "disconnected"; connectionId: number; limit?: LimitName | undefined }
  /**
   * The result of `check-listeners`. If `connectionId` is set, the report comes from the bridge on
   * that connection, which may also send one unasked.
   */
  | { kind: "listeners-checked"; report: ListenerReport; connectionId?: number }
  /**
   * A request of a peer controller: a Kafka request without its length prefix, or a ConfirmLeader
   * request (`confirm-leader.ts`).
   */
  | { kind: "peer-request"; callId: number; bytes: Uint8Array }
  /**
   * The response to a `peer-call`. `version` is set if the host had to send the Kafka request in an
   * older version.
   */
  | {
      kind: "peer-response";
      correlationId: number;
      bytes: Uint8Array;
      version?: number | undefined;
    }
  /** The call failed or timed out. The peer may have handled it. */
  | { kind: "peer-failure"; correlationId: number; reason: string }
  /**
   * This controller has no log, and has reached a peer from a newer generation that has elected a
   * leader (`generation.ts`). Arrives before any response from that peer.
   */
  | { kind: "peer-origin"; origin: RestoreOrigin }
  /**
   * Connecting to a peer has failed for a reason that only an operator can fix. `problem` is null
   * once a connection succeeds.
   */
  | { kind: "peer-problem"; id: number; problem: PeerProblem | null }
  /**
   * A new connection shows whether peer `id` runs Quorate or Apache Kafka. Arrives before any
   * response on that connection.
   */
  | { kind: "peer-software"; id: number; software: PeerSoftware }
  /**
   * `nextDeadlineMs` has been reached. With `hasSlept`, the host delayed the tick as `canSleep`
   * allowed, and delivers it before the other events.
   */
  | { kind: "tick"; hasSlept?: true }
  /** The host is about to stop: if the controller leads, it hands over to another one. */
  | { kind: "resign" }
  /**
   * The result of `find-added-controllers`: the other controllers that were added to the cluster
   * and not deleted. The host keeps this list outside our database. `wasParked` is true if this
   * node was created to wake a parked controller.
   */
  | { kind: "added-controllers"; ids: readonly number[]; wasParked: boolean };

export type PartEffect =
  | ConnectionWrite
  /** Closes a connection after all bytes are written. No event of this connection follows. */
  | { kind: "close"; connectionId: number; reason: string }
  /**
   * The client has authenticated, or has acted as a registered broker or as a voter. `rank` is a
   * higher `ConnectionRank`.
   */
  | { kind: "rank"; connectionId: number; rank: number }
  /**
   * Asks the host to test a broker's ports (`ListenerHistory`). The result arrives as
   * `listeners-checked`, unless the test itself fails.
   */
  | ({ kind: "check-listeners" } & ListenerCheck)
  | PeerCall
  | PeerReply
  | RelayedCallEffect
  | QuorumChange
  /**
   * Sent by a `ParkingNode` that starts as the only voter, to learn whether others were added. The
   * result arrives as `added-controllers`, unless the lookup fails.
   */
  | { kind: "find-added-controllers" }
  /**
   * The last effect of a node that parks. The host stores `state`, fails all pending calls, and
   * ends connections and timers.
   */
  | { kind: "parked"; state: ParkedState }
  /** One line of the structured log. Never contains secrets. The host only writes it. */
  | { kind: "log"; event: string; fields: LogFields };

/** Bytes for a connection: complete response frames, in order. */
export interface ConnectionWrite {
  kind: "write";
  connectionId: number;
  bytes: Uint8Array;
}

/** The response to a `peer-request`. Empty `bytes` make the peer's call fail. */
export interface PeerReply {
  kind: "peer-reply";
  callId: number;
  bytes: Uint8Array;
}

/** The response to a voter, over the internal link or on its connection. */
export type EarlyReply = PeerReply | ConnectionWrite;

/** What a host needs to reach the other controllers on the network. */
export interface KnownQuorum {
  /** Null while the controller does not know it. */
  readonly clusterId: string | null;
  /** See `migration/restore/generation.ts`. */
  readonly generation: number;
  /** True for a controller without a log. It can join a newer generation. */
  readonly isEmpty: boolean;
  /** The advertised endpoints of the voters and of the leader, by node id. */
  readonly endpoints: ReadonlyMap<number, Address>;
  /** Where the log that lists these voters ends. Absent unless the node is open. */
  readonly logEnd?: EpochEnd | undefined;
  /**
   * True under `quorate follow`. A read replica neither relays calls nor takes part in elections,
   * so `endpoints` is empty.
   */
  readonly isReadReplica?: true | undefined;
}

export interface NodeOptions {
  /** The node id of this controller. */
  controllerId: number;
  /**
   * 16 random bytes that seed IDs and timeouts. Not secret: clients can work them out from what
   * they observe.
   */
  seed: Uint8Array;
  /** 32 other random bytes, for the nonces of SCRAM. Required if a listener has SASL. */
  secretSeed?: Uint8Array | undefined;
  nowMs: number;
  /**
   * The configuration, by the names of Kafka's server.properties. Missing ones have their defaults.
   */
  properties?: Readonly<Record<string, string>>;
  /** Absent if the controller follows `properties` alone, and keeps none in the log. */
  kept?: KeptByHost | undefined;
  /**
   * For a controller that was formatted on its own, the copy of the format document that the host
   * keeps outside the database. The node uses it to format an empty database, and to know who it is
   * after losing the database. If a controller that has run before has no database, the host must
   * also set `lostStorage`.
   */
  document?: FormatDocument | undefined;
  /** The work that one event may do, in units of `WorkBudget`; its default if absent. */
  workBudget?: number | undefined;
  /** Absent unless the controller shares a limited memory with other controllers. */
  isolateMemory?: IsolateMemory | undefined;
  /**
   * The most bytes of the log or a snapshot to send to an observer in one response. The host lowers
   * this as unsent responses fill its memory, so that brokers that fetch at the same time do not
   * get each other disconnected. Unlimited if absent.
   */
  observerChunkBytes?: (() => number) | undefined;
  /** Absent unless the host has placed the controllers in regions. */
  regionRanks?: RegionRanks | undefined;
  /** The host performs `check-listeners` itself. Otherwise only bridges do. */
  checksListeners?: boolean | undefined;
  /** The counters that the node increments. The host passes the same object to each start. */
  faultCounts?: FaultCounts | undefined;
  /** Set if the previous node stopped with a DamageError. The new node repairs that damage. */
  damage?: Damage | undefined;
  /**
   * Set if the previous node stopped because the database or disk was full. The new node deletes
   * history before it opens.
   */
  wasFull?: boolean | undefined;
  /**
   * Set to the reason if the host has replaced the database with an empty one. The controller then
   * recovers from the other voters, instead of waiting to be formatted.
   */
  lostStorage?: string | undefined;
  /**
   * The host has verified that the database has every vote and record that this voter has
   * acknowledged, so it needs no start wait.
   */
  isStorageComplete?: boolean | undefined;
  /**
   * With `lostStorage`: what the host could still read from the old database. Only valid in the
   * first process after the replacement.
   */
  salvaged?: Salvaged | undefined;
}

/** The verified parts of an unusable database, as of its last transaction. */
export interface Salvaged {
  readonly election: ElectionState;
  /** Null if it is in doubt. */
  readonly logEnd: EpochEnd | null;
}
