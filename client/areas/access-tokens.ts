/** The hand-written part of `client.accessTokens`. */

import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { AccessTokensEndpoints } from "./generated.ts";

export class AccessTokensArea extends AccessTokensEndpoints {
  /**
   * Revokes an access token. If a response is lost and the retry finds that the token is already
   * gone, the call still succeeds.
   *
   * @throws {QuorateError} 404 if the token does not exist, or 40002 if it is the administrator's
   * last token that does not expire, or such a token revokes itself.
   */
  revoke(tokenId: string, options: CallOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.revoke(tokenId, options);
  }
}
