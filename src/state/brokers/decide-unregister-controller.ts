/** UnregisterController, new in Kafka 4.4: removes the registration of a controller. */

import { ErrorCode } from "../../base/error-code.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { MetadataVersion } from "../features/metadata-version.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";

/**
 * Error codes, in this order: INVALID_REQUEST (the active controller or another voter),
 * UNSUPPORTED_VERSION (below metadata.version 33, where older brokers could not read the record),
 * CONTROLLER_ID_NOT_REGISTERED.
 */
export function decideUnregisterController(
  { controllerId }: RequestOf<"unregisterController">,
  view: MetadataView,
  { activeId, voterIds }: { readonly activeId: number; readonly voterIds: readonly number[] },
): Decision<ResponseInit<"unregisterController">> {
  if (controllerId === activeId) {
    return refused(
      ErrorCode.INVALID_REQUEST,
      "Controller cannot unregister itself while it is active.",
    );
  }
  // Kafka allows this, but without its registration we would not know the voter's features.
  if (voterIds.includes(controllerId)) {
    return refused(
      ErrorCode.INVALID_REQUEST,
      `Controller ${controllerId} is a voter. Remove it from the voters first.`,
    );
  }
  if (view.metadataVersion() < MetadataVersion.CONTROLLER_UNREGISTRATION) {
    return refused(
      ErrorCode.UNSUPPORTED_VERSION,
      "The current MetadataVersion is too old to support controller unregistration.",
    );
  }
  if (!view.controllers().some((state) => state.controllerId === controllerId)) {
    return refused(
      ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
      `Controller ID ${controllerId} is not currently registered.`,
    );
  }
  return {
    records: [{ type: "unregisterController", version: 0, data: { controllerId } }],
    atomic: true,
    response: {},
  };
}

function refused(
  errorCode: number,
  errorMessage: string,
): Decision<ResponseInit<"unregisterController">> {
  return responseOnly({ errorCode, errorMessage });
}
