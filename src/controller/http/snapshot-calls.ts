/** Lists, creates and reads the snapshots of the active controller for the gateway. */

import { WorkCost } from "../../base/work-budget.ts";
import { Operation } from "../../protocol/acl-vocabulary.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import { type SnapshotAction, snapshotName } from "../api/snapshots.ts";
import { onCluster } from "../authorization/authorization.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { Maintenance } from "../storage/maintenance.ts";
import type { ApiAuthentication } from "./api-authentication.ts";

/** A snapshot contains secrets, as the raw log does. */
const OPERATIONS = {
  list: Operation.DESCRIBE,
  create: Operation.ALTER,
  read: Operation.CLUSTER_ACTION,
} as const;

const PART_BYTES = 512 * 1024;

export class SnapshotCalls {
  readonly #quorum: QuorumController;
  readonly #maintenance: Maintenance;
  readonly #authentication: ApiAuthentication;

  constructor(
    quorum: QuorumController,
    maintenance: Maintenance,
    authentication: ApiAuthentication,
  ) {
    this.#quorum = quorum;
    this.#maintenance = maintenance;
    this.#authentication = authentication;
  }

  /** Checks the permission again for each call. The gateway has already counted the HTTP request against the request rate. */
  execute({ sender, action }: Extract<ApiRequest, { kind: "snapshot" }>, nowMs: number): ApiReply {
    if (!this.#quorum.isActive) return notControllerReply(this.#quorum);
    const caller = this.#authentication.authenticate(sender, {
      request: `Snapshot ${action.what}`,
      nowMs,
    });
    const refusal =
      caller instanceof ApiRefusal
        ? caller
        : permissionDenial(onCluster(OPERATIONS[action.what]), caller);
    if (refusal !== null) return refusal.reply;
    if (action.what === "read") return this.#read(action, nowMs);
    if (action.what === "create") this.#maintenance.generator.request(action.endOffset);
    return { kind: "snapshots", storage: this.#maintenance.facts(nowMs) };
  }

  #read({ id, position }: Extract<SnapshotAction, { what: "read" }>, nowMs: number): ApiReply {
    const { snapshots } = this.#maintenance;
    const snapshot = snapshots.find(id);
    if (snapshot === null) {
      const latest =
        snapshots.latest === null
          ? "It has none."
          : `The latest is ${snapshotName(snapshots.latest)}.`;
      const message = `The active controller has no snapshot ${snapshotName(id)}. ${latest}`;
      return { kind: "refused", error: "RESOURCE_NOT_FOUND", message };
    }
    const bytes = snapshots.read(snapshot, position, PART_BYTES);
    snapshots.onRead(snapshot, nowMs);
    this.#quorum.budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    return { kind: "snapshot-part", snapshot, bytes };
  }
}
