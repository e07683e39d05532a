/**
 * The events, effects and options of `node-event.ts`, without the calls of the gateway. The types
 * of the calls are inferred from handlers that use the parts, so a part cannot import them.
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
import type { LogFields } from "../engine/reporting/event-lines.ts";
import type { QuorumChange } from "../engine/reporting/event-log.ts";
import type { PeerSoftware } from "../quorum/apache-peers.ts";
import type { PeerCall } from "../quorum/peers/peer-messages.ts";
import type { PeerProblem } from "../quorum/peers/peer-monitor.ts";
import type { ConnectionSource } from "../requests/kafka/kafka-connection.ts";

export type PartEvent =
  /** A new Kafka connection. */
  | ({ kind: "connected"; connectionId: number } & ConnectionSource)
  /** Bytes of a connection, in pieces of any size. The node may keep the array. */
  | { kind: "bytes"; connectionId: number; bytes: Uint8Array }
  /**
   * The last event of a connection; not sent after a `close` effect. With `limit` the host has
   * closed it.
   */
  | { kind: "disconnected"; connectionId: number; limit?: LimitName | undefined }
  /**
   * The result of `check-listeners`. With `connectionId` it is the word of a bridge, which can also
   * come unasked.
   */
  | { kind: "listeners-checked"; report: ListenerReport; connectionId?: number }
  /**
   * A request of a peer controller: a Kafka request without its length prefix, or a ConfirmLeader
   * request (`confirm-leader.ts`).
   */
  | { kind: "peer-request"; callId: number; bytes: Uint8Array }
  /**
   * `version` is that of a Kafka response, if the host has sent the request in an older version.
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
   * A peer belongs to a newer generation that has had a leader, and `KnownQuorum.isEmpty` is true.
   * Precedes the responses of that peer.
   */
  | { kind: "peer-origin"; origin: RestoreOrigin }
  /**
   * An attempt to connect has failed for a reason that only an operator can remove. Null when a
   * connection has opened.
   */
  | { kind: "peer-problem"; id: number; problem: PeerProblem | null }
  /**
   * A connection to this controller has opened. Precedes its responses. Without the event a peer
   * counts as Quorate's.
   */
  | { kind: "peer-software"; id: number; software: PeerSoftware }
  /**
   * The time of `nextDeadlineMs` has come. With `hasSlept` it is late because of `canSleep`, and
   * precedes the other events.
   */
  | { kind: "tick"; hasSlept?: true }
  /** The host is about to stop: if the controller leads, it hands over to another one. */
  | { kind: "resign" }
  /**
   * The result of `find-added-controllers`: every other controller that was added to the cluster
   * and not deleted. The host keeps that list outside of the storage of this one. `wasParked` is
   * true if this node has woken a parked controller.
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
   * Connects to the listeners of a broker (`ListenerHistory`). The event `listeners-checked`
   * follows unless that fails.
   */
  | ({ kind: "check-listeners" } & ListenerCheck)
  | PeerCall
  | PeerReply
  | RelayedCallEffect
  | QuorumChange
  /**
   * Only from a node that parks, when it starts as the sole voter. The event `added-controllers`
   * follows unless that fails.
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
  /** The end of the log that has these voters; absent while it is not open. */
  readonly logEnd?: EpochEnd | undefined;
  /**
   * True for `quorate follow`, which lists no endpoints: it neither relays calls nor prepares for
   * elections.
   */
  readonly isReadReplica?: true | undefined;
}

export interface NodeOptions {
  /** The node id of this controller. */
  controllerId: number;
  /** 16 random bytes for ids and timeouts. Clients can compute them from what they observe. */
  seed: Uint8Array;
  /** 32 other random bytes, for the nonces of SCRAM. Required if a listener has SASL. */
  secretSeed?: Uint8Array | undefined;
  nowMs: number;
  /**
   * The configuration, by the names of Kafka's server.properties. Missing ones have their defaults.
   */
  properties?: Readonly<Record<string, string>>;
  /**
   * The document of a controller that was formatted alone, which its host keeps outside the
   * database. The node formats an empty database with it, and knows its identity when the database
   * is lost. A host must set `lostStorage` if the database of a controller that has run before is
   * missing.
   */
  document?: FormatDocument | undefined;
  /** The work that one event may do, in units of `WorkBudget`; its default if absent. */
  workBudget?: number | undefined;
  /** Absent unless the controller shares a limited memory with other controllers. */
  isolateMemory?: IsolateMemory | undefined;
  /**
   * The bytes of the log or of a snapshot that one response to an observer should have at most. The
   * host lowers the value as its memory for unsent responses fills, so that brokers that fetch
   * together do not evict each other. No limit if absent.
   */
  observerChunkBytes?: (() => number) | undefined;
  /** The host performs `check-listeners` itself. Otherwise only bridges do. */
  checksListeners?: boolean | undefined;
  /** The counters that the node increments. The host passes the same object to each start. */
  faultCounts?: FaultCounts | undefined;
  /** The damage that has ended the previous node on this database. This one repairs it. */
  damage?: Damage | undefined;
  /**
   * A full database or disk has ended the previous node. This one deletes the history before it
   * opens.
   */
  wasFull?: boolean | undefined;
  /**
   * Why the host has replaced the database with an empty one. A controller that is not formatted
   * then recovers from the other voters, and refuses to be formatted.
   */
  lostStorage?: string | undefined;
  /**
   * The host has verified that the database has every vote and record that this voter has
   * acknowledged, so it needs no start wait.
   */
  isStorageComplete?: boolean | undefined;
  /**
   * What the host has read from that database. Only valid in the first process after the
   * replacement.
   */
  salvaged?: Salvaged | undefined;
}

/** The verified parts of an unusable database, as of its last transaction. */
export interface Salvaged {
  readonly election: ElectionState;
  /** Null if it is in doubt. */
  readonly logEnd: EpochEnd | null;
}
