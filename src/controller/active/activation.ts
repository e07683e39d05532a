/**
 * The records that a controller writes when it becomes active: the bootstrap records of a new cluster, and controller
 * registrations.
 */

import { hexToBytes } from "@noble/hashes/utils.js";
import type { Prng } from "../../base/prng.ts";
import { randomUuid } from "../../base/uuid.ts";
import { causeRecord, sinceContact } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import type { LeaderChange } from "../../raft/role-history.ts";
import { accessTokenRecord } from "../../state/credentials/access-token.ts";
import { SUPPORTED_FEATURES } from "../../state/features/features.ts";
import { bootstrapRecords } from "../../state/features/format-levels.ts";
import { recordVersion } from "../../state/features/metadata-version.ts";
import type {
  ControllerState,
  FeatureRange,
  MetadataView,
} from "../../state/model/metadata-view.ts";
import type { FirstAccessToken } from "../api/access-tokens.ts";
import type { BootstrapCredential, FormatDocument } from "../api/format-document.ts";
import type { Listener } from "../properties/listeners.ts";
import type { ControllerConfig } from "../quorum/controller-config.ts";
import { securityProtocolId } from "../quorum/membership.ts";

interface ActivationContext {
  readonly config: ControllerConfig;
  readonly nowMs: number;
}

/**
 * The bootstrap records for a log without metadata (KIP-778), among them SCRAM credentials and the first access token. None when the log has
 * metadata, so that a revoked first token is not created again.
 */
export function missingBootstrapRecords(
  view: MetadataView,
  document: FormatDocument,
  { config, nowMs }: ActivationContext,
): NewRecord[] {
  if (view.features().size > 0) return [];
  const levels = {
    metadataVersion: document.metadataVersion,
    features: new Map(Object.entries(document.features)),
  };
  const records = bootstrapRecords(levels, config.properties.get("min.insync.replicas"));
  const { accessToken, scramCredentials = [] } = document;
  const tokens = accessToken === null ? [] : [firstTokenRecord(accessToken, nowMs)];
  // Before the last record, which ends the transaction.
  return records.toSpliced(-1, 0, ...scramCredentials.map(credentialRecord), ...tokens);
}

function credentialRecord(credential: BootstrapCredential): NewRecord {
  const data = {
    ...credential,
    salt: hexToBytes(credential.salt),
    storedKey: hexToBytes(credential.storedKey),
    serverKey: hexToBytes(credential.serverKey),
  };
  return { type: "userScramCredential", version: 0, data };
}

/** The record that says why this controller has replaced the previous leader. */
export function electionRecords(change: LeaderChange | null): NewRecord[] {
  if (change === null) return [];
  return [causeRecord({ reason: change.cause, ...sinceContact(change.sinceContactMs) })];
}

export function firstTokenRecord(
  { tokenId, principal, secretHash }: FirstAccessToken,
  nowMs: number,
): NewRecord {
  return accessTokenRecord({
    tokenId,
    principal,
    secretHash: hexToBytes(secretHash),
    description: "The token that the cluster was created with.",
    createdTimestampMs: nowMs,
    expirationTimestampMs: -1,
    previousSecretHash: null,
    previousExpirationTimestampMs: -1,
  });
}

/**
 * The registrations of the voters that are not registered with their current endpoints and features (KIP-919). `listeners`
 * are those of this controller, and give the security protocols.
 */
export function controllerRegistrationRecords(
  view: MetadataView,
  voters: readonly Voter[],
  prng: Prng,
  listeners: readonly Listener[] = [],
): NewRecord[] {
  const version = recordVersion("registerController", view.metadataVersion());
  if (version === null) return [];
  return unregisteredVoters(view, voters, listeners).map((voter) => ({
    type: "registerController",
    version,
    data: registrationOf(voter, prng, listeners),
  }));
}

/** The fields of a RegisterControllerRecord, with the features of this build. */
export function registrationOf(
  { id, endpoints }: Voter,
  prng: Prng,
  listeners: readonly Listener[],
) {
  return {
    controllerId: id,
    incarnationId: randomUuid(prng),
    zkMigrationReady: false,
    endPoints: endpoints.map((endpoint) => ({
      ...endpoint,
      securityProtocol: securityProtocolId(listeners, endpoint.name),
    })),
    features: SUPPORTED_FEATURES.map(({ name, minVersion, maxVersion }) => ({
      name,
      minSupportedVersion: minVersion,
      maxSupportedVersion: maxVersion,
    })),
  };
}

/** The voters that are not registered with their current endpoints and features. */
export function unregisteredVoters(
  view: MetadataView,
  voters: readonly Voter[],
  listeners: readonly Listener[],
): readonly Voter[] {
  const registered = new Map(view.controllers().map((state) => [state.controllerId, state]));
  return voters.filter((voter) => !isRegistered(voter, registered.get(voter.id), listeners));
}

function isRegistered(
  { endpoints }: Voter,
  state: ControllerState | undefined,
  listeners: readonly Listener[],
): boolean {
  if (state === undefined) return false;
  const hasEndpoints = endpoints.every(({ name, host, port }) =>
    state.endpoints.some((known) => {
      const isSame = known.name === name && known.host === host && known.port === port;
      return isSame && known.securityProtocol === securityProtocolId(listeners, name);
    }),
  );
  return hasEndpoints && SUPPORTED_FEATURES.every((range) => hasFeature(state.features, range));
}

function hasFeature(
  features: readonly FeatureRange[],
  { name, minVersion, maxVersion }: FeatureRange,
): boolean {
  return features.some((known) => {
    return (
      known.name === name && known.minVersion === minVersion && known.maxVersion === maxVersion
    );
  });
}
