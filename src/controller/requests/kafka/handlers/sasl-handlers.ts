/**
 * The responses of an Apache controller to SASL requests on a connection that needs no
 * authentication, or has completed it. `sasl-connections.ts` handles the others.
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
