/** The revocation of access tokens. */

import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { AccessTokensEndpoints } from "./generated.ts";

export class AccessTokensArea extends AccessTokensEndpoints {
  /**
   * Revokes an access token. Also succeeds if an attempt whose response was lost has revoked the
   * token.
   */
  revoke(tokenId: string, options: CallOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.revoke(tokenId, options);
  }
}
