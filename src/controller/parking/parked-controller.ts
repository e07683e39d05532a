/**
 * Stands in for the node while a controller is parked, so that health checks and invalid tokens do
 * not wake the cluster. It answers them from a stored summary, takes no part in Raft, and changes
 * nothing.
 */

import { DamageError } from "../../base/damage-error.ts";
import { Snapshots } from "../../raft/storage/snapshots.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { ParkedReply } from "../call-data/api.ts";
import type { ParkedState } from "../call-data/parked.ts";
import { ApplyingLog } from "../engine/metadata/applying-log.ts";
import type { ApiReply, ApiRequest } from "../node/call-table.ts";
import { tokenRefusal } from "../requests/authorization/api-authentication.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import { isActivity } from "./activity.ts";

interface ParkedOptions {
  readonly state: ParkedState;
  /** quorate.http.authentication.required */
  readonly requiresToken: boolean;
  /** Called for the first request with a token. Can throw a DamageError. */
  openStores(): NodeStores;
}

export class ParkedController {
  readonly #options: ParkedOptions;
  #view: MetadataView | null = null;

  constructor(options: ParkedOptions) {
    this.#options = options;
  }

  /**
   * Answers a call, or returns null if the call must wake the controller. The host then deletes the
   * `ParkedState`, and passes the call to a new node.
   */
  reply(request: ApiRequest, nowMs: number): ApiReply | null {
    if (this.#wakes(request, nowMs)) return null;
    const { status } = this.#options.state;
    if (request.kind === "status") return { kind: "status", status };
    // The others may have woken without us, so we only propose a reply. The gateway uses it once a
    // majority proposes the same.
    const parked = {
      voterIds: status.voters.map(({ id }) => id),
      reply: this.#proposedReply(request),
    };
    return { kind: "not-controller", leaderId: -1, epoch: status.epoch, parked };
  }

  /**
   * Apart from `status`, only three calls leave a controller parked: metrics, an invalid token, and
   * the gateway's read of the cluster.
   */
  #proposedReply(request: ApiRequest): ParkedReply {
    const { status, cluster } = this.#options.state;
    const { epoch, logEndOffset: endOffset } = status;
    if (request.kind === "metrics") return { kind: "behind", endOffset, epoch };
    if ("sender" in request && request.sender !== null) return tokenRefusal(request.sender).reply;
    return { kind: "result", result: cluster, offset: endOffset - 1, epoch };
  }

  #wakes(request: ApiRequest, timeMs: number): boolean {
    const { requiresToken } = this.#options;
    const view = (): MetadataView => {
      this.#view ??= this.#openView();
      return this.#view;
    };
    try {
      return isActivity(request, { requiresToken, view, timeMs });
    } catch (error) {
      // Only a running controller repairs its storage.
      if (error instanceof DamageError) return true;
      throw error;
    }
  }

  /**
   * Opens the state to check a token. Like a normal start, this replays the records whose rows were
   * still buffered when the controller parked.
   */
  #openView(): MetadataView {
    const stores = this.#options.openStores();
    const snapshots = new Snapshots(stores.snapshots);
    const log = new ApplyingLog(stores.log, stores.state, { snapshots });
    const { logEndOffset } = this.#options.state.status;
    if (log.isRebuilding || log.appliedEndOffset !== logEndOffset)
      throw new DamageError("state", `it does not end at offset ${logEndOffset}`);
    return log.view(logEndOffset - 1, null).reader;
  }
}
