/**
 * The states in which a node takes no part in Raft, and serves only status, metrics and formatting.
 */

import type { Damage } from "../../base/damage-error.ts";
import type { Endpoint, Voter } from "../../raft/membership/voter-set.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { Recovery } from "../repair/recovery/recovery.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import type { SpaceRecovery } from "../storage/space-recovery.ts";
import { FAILED, type NodeState, type PeerReply } from "./node-state.ts";
import { SnapshotUpload } from "./snapshot-upload.ts";

/** To the other controllers, a closed node looks like one that is down. */
abstract class ClosedNode implements NodeState {
  abstract readonly kind: "unformatted" | "recovering";
  abstract readonly document: FormatDocument | null;
  abstract readonly isEmpty: boolean;
  readonly leaderId = -1;
  readonly logEnd = undefined;

  abstract nextDeadlineMs(): number;

  voters(): readonly Voter[] {
    return [];
  }

  endpointOf(_id: number): Endpoint | null {
    return null;
  }

  onRaftRequest(_bytes: Uint8Array, reply: PeerReply): void {
    reply(FAILED);
  }

  confirmLeader(): Uint8Array {
    return FAILED;
  }

  onRaftEvent(): void {}
  beginBatch(): void {}
  settle(): void {}
  onDeadline(): void {}
  endBatch(): void {}
}

/**
 * A node with an empty database, which waits for the `format` call. For a restore, a snapshot is
 * uploaded first.
 */
export class UnformattedNode extends ClosedNode {
  readonly kind = "unformatted";
  readonly document = null;
  readonly isEmpty = true;
  readonly stores: NodeStores;
  readonly upload: SnapshotUpload;

  constructor(stores: NodeStores) {
    super();
    this.stores = stores;
    this.upload = new SnapshotUpload(stores);
  }

  nextDeadlineMs(): number {
    return Number.POSITIVE_INFINITY;
  }
}

/**
 * A node that cannot trust its log or its vote, and asks the other voters whether it may discard
 * them.
 */
export class DamagedNode extends ClosedNode {
  readonly kind = "recovering";
  readonly recovery: Recovery;
  readonly damage: Damage;

  constructor(recovery: Recovery, damage: Damage) {
    super();
    this.recovery = recovery;
    this.damage = damage;
  }

  get document(): FormatDocument | null {
    return this.recovery.document;
  }

  get isEmpty(): boolean {
    return this.recovery.isEmpty;
  }

  nextDeadlineMs(): number {
    return this.recovery.nextDeadlineMs();
  }

  override voters(): readonly Voter[] {
    return this.recovery.voters();
  }

  override endpointOf(id: number): Endpoint | null {
    return this.recovery.endpointOf(id);
  }

  override onRaftRequest(bytes: Uint8Array, reply: PeerReply): void {
    this.recovery.onPeerRequest(bytes);
    reply(FAILED);
  }
}

/** A node whose database is full. It deletes history until it has enough room to open. */
export class FullNode extends ClosedNode {
  readonly kind = "recovering";
  readonly isEmpty = false;
  readonly recovery: SpaceRecovery;

  constructor(recovery: SpaceRecovery) {
    super();
    this.recovery = recovery;
  }

  get document(): FormatDocument {
    return this.recovery.document;
  }

  nextDeadlineMs(): number {
    return 0;
  }
}
