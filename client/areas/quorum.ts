/** The hand-written part of `client.quorum`. */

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
 * The `errorCode` for a voter change or leadership transfer that is not possible yet. Nothing was
 * changed.
 */
export const NOT_POSSIBLE_YET = 40905;

/** A leader that finds damage in its own storage restarts, which ends its verification. */
const MAX_VERIFICATION_STARTS = 5;

export class QuorumArea extends QuorumEndpoints {
  /**
   * Asks every voter to verify its storage, compares their states, and waits for the result. If the
   * leader changes meanwhile, the verification starts again. `timeoutMs` applies to each request.
   *
   * @throws {QuorateError} 404 if leader changes have interrupted it five times.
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
