/**
 * Refuses SASL requests on a connection that needs no login or has completed it, as an Apache
 * controller does. Real logins are handled in `sasl-connections.ts`.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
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
