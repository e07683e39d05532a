/** Delegation tokens (KIP-48): secrets with a limited lifetime that authenticate their owner at brokers. */

import type { Listing } from "../calls/listing.ts";
import type {
  CreateDelegationTokenRequest,
  KafkaDelegationToken,
  KafkaDelegationTokenExpiration,
  KafkaDelegationTokenList,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions, PageOptions, WriteOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

interface OwnerOptions {
  /** Only the tokens of this owner, such as User:alice. */
  readonly owner?: string | undefined;
}

export class DelegationTokensArea extends Area {
  /** The tokens that the caller is authorized to see, with their secrets. */
  list({ owner, ...options }: PageOptions & OwnerOptions = {}): Listing<KafkaDelegationTokenList> {
    return this.calls.list("listDelegationTokens", { query: { owner_principal: owner } }, options);
  }

  get(tokenId: string, options: CallOptions = {}): Promise<ApiResponse<KafkaDelegationToken>> {
    return this.calls.call("getDelegationToken", paramsOf(tokenId), options);
  }

  create(
    token: CreateDelegationTokenRequest = {},
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaDelegationToken>> {
    return this.calls.call("createDelegationToken", { body: token }, options);
  }

  /** The token expires `periodMs` from now. Default: delegation.token.expiry.time.ms of the controllers. */
  renew(
    tokenId: string,
    { periodMs, ...options }: WriteOptions & { readonly periodMs?: number | undefined } = {},
  ): Promise<ApiResponse<KafkaDelegationTokenExpiration>> {
    const input = { ...paramsOf(tokenId), body: { period_ms: periodMs } };
    return this.calls.call("renewDelegationToken", input, options);
  }

  /** The token expires `periodMs` from now. */
  expire(
    tokenId: string,
    { periodMs, ...options }: WriteOptions & { readonly periodMs: number },
  ): Promise<ApiResponse<KafkaDelegationTokenExpiration>> {
    const input = { ...paramsOf(tokenId), body: { period_ms: periodMs } };
    return this.calls.call("expireDelegationToken", input, options);
  }

  /** The token expires at once. */
  remove(tokenId: string, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("removeDelegationToken", paramsOf(tokenId), options);
  }
}

function paramsOf(tokenId: string) {
  return { params: { token_id: tokenId } };
}
