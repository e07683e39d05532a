/** Handlers for the APIs that concern a connection, and not the metadata. */

import { AssertionError } from "../../../../base/assert.ts";
import { ErrorCode } from "../../../../base/error-code.ts";
import type { ApiName } from "../../../../protocol/apis.ts";
import type { Declarations } from "./declaration.ts";
import { describeApiVersions } from "./describe-api-versions.ts";
import { type Handler, localRead } from "./handler.ts";

const OPEN = { permission: "none", lane: "at-once" } as const;

export const CONNECTION_APIS = {
  apiVersions: {
    ...OPEN,
    handle: localRead((view, request, { version }, { replica }) => {
      const levels = new Map(view.features());
      const { kraftVersion } = replica;
      if (levels.size > 0 && kraftVersion > 0) levels.set("kraft.version", kraftVersion);
      const finalized = { offset: Math.max(replica.highWatermark - 1, -1), levels };
      return describeApiVersions(request, version, finalized);
    }),
  },
  saslHandshake: { ...OPEN, handle: refuseLogin({}) },
  saslAuthenticate: {
    ...OPEN,
    handle: refuseLogin({
      errorMessage: "SaslAuthenticate request received after successful authentication",
    }),
  },
  envelope: {
    permission: "CLUSTER_ACTION",
    lane: "at-once",
    handle() {
      throw new AssertionError("kafka-requests.ts submits the request inside an Envelope instead");
    },
  },
} satisfies Declarations;

/**
 * Refuses SASL requests on a connection that needs no login or has completed it, as an Apache
 * controller does. Real logins are handled in `sasl-connections.ts`.
 */
function refuseLogin<N extends ApiName>(fields: object): Handler<N> {
  return (_parts, _request, { responder }) =>
    void responder.respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, ...fields }, null);
}
