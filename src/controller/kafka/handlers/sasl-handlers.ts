/**
 * SASL (KIP-43, KIP-152) is not supported: connections are authenticated when they are opened, or not at all. The responses
 * are those of an Apache controller with a PLAINTEXT listener.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import type { Handlers } from "./handler.ts";

export const SASL_HANDLERS = {
  saslHandshake: (_parts, _request, { responder }) => {
    responder.respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }, null);
  },
  saslAuthenticate: (_parts, _request, { responder }) => {
    responder.respond(
      {
        errorCode: ErrorCode.ILLEGAL_SASL_STATE,
        errorMessage: "SaslAuthenticate request received after successful authentication",
      },
      null,
    );
  },
} satisfies Handlers;
