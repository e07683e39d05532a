/**
 * Access tokens. Their secrets are not stored, and only the first response contains them. So creating and rotating tokens is
 * not retried after a lost response; the error then has `isOutcomeUnknown`.
 */

import type { Listing } from "../calls/listing.ts";
import type {
  CreateAccessTokenRequest,
  KafkaAccessToken,
  KafkaAccessTokenList,
  KafkaAccessTokenShown,
  RotateAccessTokenRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions, PageOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export class AccessTokensArea extends Area {
  list(options: PageOptions = {}): Listing<KafkaAccessTokenList> {
    return this.calls.list("listAccessTokens", {}, options);
  }

  /** Requires no permission for the client's own token. */
  get(tokenId: string, options: CallOptions = {}): Promise<ApiResponse<KafkaAccessToken>> {
    return this.calls.call("getAccessToken", { params: { token_id: tokenId } }, options);
  }

  create(
    token: CreateAccessTokenRequest = {},
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaAccessTokenShown>> {
    return this.calls.call("createAccessToken", { body: token }, options);
  }

  /** Replaces the secret of a token. This client continues to use the token with which it was created. */
  rotate(
    tokenId: string,
    rotation: RotateAccessTokenRequest = {},
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaAccessTokenShown>> {
    const input = { params: { token_id: tokenId }, body: rotation };
    return this.calls.call("rotateAccessToken", input, options);
  }

  revoke(tokenId: string, options: CallOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.revoke(tokenId, options);
  }
}
