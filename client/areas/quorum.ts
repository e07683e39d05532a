/** The state of the quorum, the registered controllers, and the finalized features. */

import type { Listing } from "../calls/listing.ts";
import type {
  AddVoterRequest,
  KafkaController,
  KafkaControllerList,
  KafkaFeature,
  KafkaFeatureList,
  KafkaQuorum,
  KafkaQuorumDiagnostics,
  KafkaQuorumElectionList,
  KafkaQuorumLeader,
  KafkaQuorumMemberList,
  KafkaQuorumVerification,
  KafkaQuorumVoterList,
  KafkaQuorumVoterSetList,
  UpdateFeaturesRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions, ListOptions, ReadOptions, WriteOptions } from "../http/call-options.ts";
import { QuorateError } from "../http/quorate-error.ts";
import { Area } from "./area.ts";

export interface VerifyOptions extends CallOptions {
  /** Called about once a second while the verification is not complete. */
  readonly onProgress?: (verification: KafkaQuorumVerification) => void;
}

export interface RemoveVoterOptions extends WriteOptions {
  /** Removes the voter only if it has this directory id. */
  readonly directoryId?: string | undefined;
}

/** The `errorCode` of a change of the voters or of the leader that is not possible yet. Nothing was changed. */
export const NOT_POSSIBLE_YET = 40905;

/** A leader that finds damage in its own storage restarts, which ends its verification. */
const MAX_VERIFICATION_STARTS = 5;

export class QuorumArea extends Area {
  /** The leader, the voters and observers with their lag, and the addresses of the controllers. */
  get(options: CallOptions = {}): Promise<ApiResponse<KafkaQuorum>> {
    return this.calls.call("getQuorum", {}, options);
  }

  /** The state of each voter as it reports it. Works without a leader. */
  listMembers(options: CallOptions = {}): Listing<KafkaQuorumMemberList> {
    return this.calls.list("listQuorumMembers", {}, options);
  }

  /** Has each voter measure its round trips, its flush time and its clock. Works without a leader, and takes up to 8 s. */
  diagnostics(options: CallOptions = {}): Promise<ApiResponse<KafkaQuorumDiagnostics>> {
    return this.calls.call("getQuorumDiagnostics", {}, options);
  }

  /** The elections in the log, newest first. With `atOffset`, the first one has the leader at that offset. */
  listElections(options: ListOptions = {}): Listing<KafkaQuorumElectionList> {
    return this.calls.list("listQuorumElections", {}, options);
  }

  /** The voter sets in the log, newest first. With `atOffset`, the first one has the voters at that offset. */
  listVoterSets(options: ListOptions = {}): Listing<KafkaQuorumVoterSetList> {
    return this.calls.list("listQuorumVoterSets", {}, options);
  }

  listVoters(options: CallOptions = {}): Listing<KafkaQuorumVoterList> {
    return this.calls.list("listVoters", {}, options);
  }

  /** Makes a controller a voter. Fails with `NOT_POSSIBLE_YET` until it has caught up as an observer, and with 409 for a voter. */
  addVoter(voter: AddVoterRequest, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("addVoter", { body: voter }, options);
  }

  /** Fails with `NOT_POSSIBLE_YET` unless a majority of the remaining voters responds, and with 404 for any other node. */
  removeVoter(
    controller: number,
    { directoryId, ...options }: RemoveVoterOptions = {},
  ): Promise<ApiResponse<null>> {
    const input = { params: { controller_id: controller }, query: { directory_id: directoryId } };
    return this.calls.call("removeVoter", input, options);
  }

  /** Resolves when the voter leads. Fails with `NOT_POSSIBLE_YET` while it is behind. */
  transferLeadership(
    controller: number,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaQuorumLeader>> {
    return this.calls.call("transferLeadership", { body: { controller_id: controller } }, options);
  }

  /**
   * Has every voter verify its storage and compares their states. Waits for the result, and begins again when the leader
   * changes. `timeoutMs` applies to each request.
   */
  async verify({
    onProgress,
    ...options
  }: VerifyOptions = {}): Promise<ApiResponse<KafkaQuorumVerification>> {
    for (let starts = 1; ; starts++) {
      let response = await this.calls.call("startVerification", {}, options);
      try {
        while (!response.value.is_complete) {
          onProgress?.(response.value);
          response = await this.calls.call("getVerification", {}, options);
        }
        return response;
      } catch (error) {
        const isLost = error instanceof QuorateError && error.status === 404;
        if (!isLost || starts === MAX_VERIFICATION_STARTS) throw error;
      }
    }
  }
}

export class ControllersArea extends Area {
  list(options: ReadOptions = {}): Listing<KafkaControllerList> {
    return this.calls.list("listControllers", {}, options);
  }

  get(controller: number, options: ReadOptions = {}): Promise<ApiResponse<KafkaController>> {
    return this.calls.call("getController", { params: { controller_id: controller } }, options);
  }

  /** Removes the registration of a controller. Fails for the active controller. */
  unregister(controller: number, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    const params = { controller_id: controller };
    return this.calls.call("unregisterController", { params }, options);
  }
}

export class FeaturesArea extends Area {
  /** Lists the finalized features and those that the controllers support. */
  list(options: ReadOptions = {}): Listing<KafkaFeatureList> {
    return this.calls.list("listFeatures", {}, options);
  }

  get(name: string, options: ReadOptions = {}): Promise<ApiResponse<KafkaFeature>> {
    return this.calls.call("getFeature", { params: { feature_name: name } }, options);
  }

  /** The updates are atomic. */
  update(updates: UpdateFeaturesRequest, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("updateFeatures", { body: updates }, options);
  }
}
