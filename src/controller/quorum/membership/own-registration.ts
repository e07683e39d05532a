/**
 * The registration of this controller (KIP-919): its endpoints, and the feature levels that its
 * build supports. Unlike in Kafka, a restart writes no record unless one of them has changed.
 */

import type { Prng } from "../../../base/prng.ts";
import { randomUuid } from "../../../base/uuid.ts";
import type { EveryField, NewRecord } from "../../../protocol/metadata-record.ts";
import type { Voter } from "../../../raft/membership/voter-set.ts";
import { SUPPORTED_FEATURES } from "../../../state/features/features.ts";
import { recordVersion } from "../../../state/features/metadata-version.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import { securityProtocolId } from "../../config/membership.ts";
import type { Settings } from "../../config/settings.ts";

/** How often a controller checks its registration, since a client can replace or remove it. */
export const REGISTRATION_CHECK_INTERVAL_MS = 5000;

interface RegistrationParts {
  readonly settings: Pick<Settings, "controllerId" | "membership">;
  readonly prng: Prng;
  readonly voters: () => readonly Voter[];
}

/** Returns the fields of our RegisterControllerRecord, or null if `view` is already up to date. */
export function missingRegistration(view: MetadataView, parts: RegistrationParts) {
  const { controllerId } = parts.settings;
  const endPoints = ownEndpoints(parts);
  const known = view.controllers().find((state) => state.controllerId === controllerId);
  const isRegistered =
    known !== undefined &&
    hasSameEntries(known.endpoints, endPoints) &&
    hasSameEntries(known.features, SUPPORTED_FEATURES);
  if (isRegistered) return null;
  const features = SUPPORTED_FEATURES.map(({ name, minVersion, maxVersion }) => ({
    name,
    minSupportedVersion: minVersion,
    maxSupportedVersion: maxVersion,
  }));
  const incarnationId = randomUuid(parts.prng);
  return {
    controllerId,
    incarnationId,
    zkMigrationReady: false,
    endPoints,
    features,
  } satisfies EveryField<"registerController">;
}

/**
 * Like `missingRegistration`, but returns the record for the active controller to append itself.
 */
export function missingRegistrationRecords(
  view: MetadataView,
  parts: RegistrationParts,
): NewRecord[] {
  const version = recordVersion("registerController", view.metadataVersion());
  const data = missingRegistration(view, parts);
  return version === null || data === null ? [] : [{ type: "registerController", version, data }];
}

/** Our advertised listeners or, if we have none, our endpoints in the voter set. */
function ownEndpoints({ settings: { controllerId, membership }, voters }: RegistrationParts) {
  const listed = voters().find(({ id }) => id === controllerId)?.endpoints ?? [];
  const endpoints = membership.endpoints.length > 0 ? membership.endpoints : listed;
  return endpoints.map(({ name, host, port }) => {
    return { name, host, port, securityProtocol: securityProtocolId(membership.listeners, name) };
  });
}

/** Ignores the order of the entries. */
function hasSameEntries<T extends object>(known: readonly T[], wanted: readonly T[]): boolean {
  const isKnown = (entry: T): boolean =>
    known.some((one) =>
      (Object.keys(entry) as (keyof T)[]).every((key) => one[key] === entry[key]),
    );
  return known.length === wanted.length && wanted.every(isKnown);
}
