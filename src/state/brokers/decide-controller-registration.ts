/**
 * ControllerRegistration (KIP-919): stores the endpoints and the supported features of a
 * controller.
 */

import { ErrorCode, errorText } from "../../base/error-code.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { EveryField } from "../../protocol/metadata-record.ts";
import { recordVersion } from "../features/metadata-version.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { isRegistrationTooLarge, REGISTRATION_TOO_LARGE } from "./registration-size.ts";

type Request = RequestOf<"controllerRegistration">;
type Listener = Request["listeners"][number];

/** Kafka's SecurityProtocol: PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL. */
const SECURITY_PROTOCOLS: readonly number[] = [0, 1, 2, 3];

/**
 * Accepts any controller ID, whether or not it is a voter. Error codes: UNSUPPORTED_VERSION below
 * metadata.version 15, UNKNOWN_SERVER_ERROR for an unknown security protocol, and
 * INVALID_REGISTRATION if the registration is too large.
 */
export function decideControllerRegistration(
  request: Request,
  view: MetadataView,
): Decision<ResponseInit<"controllerRegistration">> {
  const version = recordVersion("registerController", view.metadataVersion());
  if (version === null) {
    return refused(ErrorCode.UNSUPPORTED_VERSION);
  }
  if (request.listeners.some(({ securityProtocol }) => !isKnown(securityProtocol))) {
    return refused(ErrorCode.UNKNOWN_SERVER_ERROR);
  }
  const { controllerId, incarnationId, listeners, features } = request;
  const errorCode = ErrorCode.INVALID_REGISTRATION;
  if (isRegistrationTooLarge(request))
    return responseOnly({ errorCode, errorMessage: REGISTRATION_TOO_LARGE });
  const data: EveryField<"registerController"> = {
    controllerId,
    incarnationId,
    // Migrations from ZooKeeper are not supported, whatever the request says.
    zkMigrationReady: false,
    endPoints: onePerName(listeners),
    features,
  };
  return {
    records: [{ type: "registerController", version, data }],
    atomic: true,
    response: {},
  };
}

function refused(errorCode: number): Decision<ResponseInit<"controllerRegistration">> {
  return responseOnly({ errorCode, errorMessage: errorText(errorCode) });
}

function isKnown(securityProtocol: number): boolean {
  return SECURITY_PROTOCOLS.includes(securityProtocol);
}

/** If a listener name is repeated, the last listener wins but takes the first one's position. */
function onePerName(listeners: readonly Listener[]): Listener[] {
  return [...new SeededMap(listeners.map((listener) => [listener.name, listener])).values()];
}
