/**
 * ApiVersions (KIP-511, KIP-584): the APIs that this controller serves, its features and their
 * finalized levels.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { APIS, type RequestOf, type ResponseInit } from "../../../../protocol/apis.ts";
import { CONTROLLER_CALL, CONTROLLER_SOFTWARE_NAME } from "../../../../protocol/controller-call.ts";
import { SUPPORTED_FEATURES } from "../../../../state/features/features.ts";

const SOFTWARE_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

const API_KEYS = Object.values(APIS)
  .map(({ key, request: { minVersion, maxVersion } }) => ({ apiKey: key, minVersion, maxVersion }))
  .sort((a, b) => a.apiKey - b.apiKey);

/** The finalized feature levels at the high watermark that this controller knows. */
interface FinalizedFeatures {
  /** The last committed offset that this controller knows, or -1. */
  readonly offset: number;
  readonly levels: ReadonlyMap<string, number>;
}

/**
 * The response to an unsupported version of ApiVersions: in version 0, with the supported range for
 * the retry.
 */
export function unsupportedApiVersions(): ResponseInit<"apiVersions"> {
  const { key, request } = APIS.apiVersions;
  return {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: key, minVersion: request.minVersion, maxVersion: request.maxVersion }],
  };
}

export function describeApiVersions(
  request: RequestOf<"apiVersions">,
  version: number,
  finalized: FinalizedFeatures,
): ResponseInit<"apiVersions"> {
  if (!isValid(request, version)) return { errorCode: ErrorCode.INVALID_REQUEST };
  const isController = request.clientSoftwareName === CONTROLLER_SOFTWARE_NAME;
  return {
    apiKeys: isController ? [...API_KEYS, CONTROLLER_CALL] : API_KEYS,
    // Clients below version 4 cannot parse a range that begins at 0.
    supportedFeatures: SUPPORTED_FEATURES.filter(
      ({ minVersion }) => version >= 4 || minVersion > 0,
    ),
    finalizedFeaturesEpoch: BigInt(finalized.offset),
    finalizedFeatures: [...finalized.levels].map(([name, level]) => ({
      name,
      minVersionLevel: level,
      maxVersionLevel: level,
    })),
  };
}

function isValid(request: RequestOf<"apiVersions">, version: number): boolean {
  if (version >= 5 && (request.clusterId === null) !== (request.nodeId === -1)) return false;
  if (version < 3) return true;
  return (
    SOFTWARE_NAME.test(request.clientSoftwareName) &&
    SOFTWARE_NAME.test(request.clientSoftwareVersion)
  );
}
