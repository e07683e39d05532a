import type { KafkaQuorumVerification } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { verdictOf } from "../http/verdict.ts";
import { QuorumEndpoints } from "./generated.ts";

export interface VerifyOptions extends CallOptions {
  /** Called about once a second while the verification is not complete. */
  readonly onProgress?: (verification: KafkaQuorumVerification) => void;
}

/**
 * The `errorCode` of a change of the voters or of the leader that is not possible yet. Nothing was
 * changed.
 */
export const NOT_POSSIBLE_YET = 40905;

/** A leader that finds damage in its own storage restarts, which ends its verification. */
const MAX_VERIFICATION_STARTS = 5;

export class QuorumArea extends QuorumEndpoints {
  /**
   * Has every voter verify its storage and compares their states. Waits for the result, and begins
   * again when the leader changes. `timeoutMs` applies to each request.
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
        const isLost = verdictOf(error) === 404;
        if (!isLost || starts === MAX_VERIFICATION_STARTS) throw error;
      }
    }
  }
}
