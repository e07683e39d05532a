// Works out who had which permissions in a source, so that a restore does not silently give anyone
// more. Two things that decide this are not in the metadata: whether the controllers had an
// authorizer, and whether User:admin was their administrator.

import { listed } from "../../src/base/name-list.ts";
import { withoutPauses } from "../../src/base/steps.ts";
import { FIRST_TOKEN_DESCRIPTION } from "../../src/controller/active/activation.ts";
import { ADMIN_PRINCIPAL } from "../../src/controller/config/administrator.ts";
import { hasAuthorizer, type PropertyValues } from "../../src/controller/config/kept-properties.ts";
import { isBrokerPrincipal } from "../../src/controller/requests/authorization/broker-principal.ts";
import { decodeRecord } from "../../src/protocol/metadata-record.ts";
import { readRecords } from "../../src/protocol/record-batch.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import type { AccessTokenState, MetadataView } from "../../src/state/model/metadata-view.ts";
import { principalParts } from "../../src/state/model/principal.ts";
import type { Risk } from "./checks.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";

/**
 * Whether the source had an authorizer. If no current copy records that, it is "likely" when the
 * source has ACLs that may have needed one, and otherwise "unknown".
 */
export type SourceAuthorizer = "yes" | "likely" | "unknown" | "no";

export function authorizerOf(
  view: MetadataView,
  selected: MetadataCopy,
  copies: readonly MetadataCopy[],
  properties: PropertyValues = {},
): SourceAuthorizer {
  if (hasAuthorizer(properties) || copies.some((copy) => copy.hasAuthorizer)) return "yes";
  const without = copies.filter((copy) => copy.hasAuthorizer === false);
  // An older copy cannot rule out an authorizer, because one may have been turned on since.
  if (without.some(({ isRunning, end }) => isRunning || compareEnds(end, selected.end) >= 0))
    return "no";
  const ofTokens = new Set(without.flatMap(aclIdsIn));
  return [...view.acls()].some(({ id }) => !ofTokens.has(id)) ? "likely" : "unknown";
}

/** The IDs of the ACLs in the copy's snapshot; none if it cannot be read. */
function aclIdsIn({ snapshot }: MetadataCopy): string[] {
  const ids: string[] = [];
  try {
    for (const batch of snapshot?.batches() ?? []) {
      for (const { value } of batch.control ? [] : readRecords(batch)) {
        const record = decodeRecord(value);
        if (record.type === "accessControlEntry") ids.push(record.data.id);
      }
    }
    return ids;
  } catch {
    // A damaged older copy must not stop a recovery that does not need it.
    return [];
  }
}

/**
 * What the plan says about User:admin, the administrator of the new controllers. It is a risk if
 * access tokens that were restricted would get every permission.
 */
export function administratorChanges(
  view: MetadataView,
  isAuthenticationRequired: boolean,
): { readonly notes: string[]; readonly risks: Risk[] } {
  const tokens = [...withoutPauses(view.accessTokens())];
  const ids = tokens.filter(isAdministrators).map(({ tokenId }) => tokenId);
  const former = isAuthenticationRequired ? otherAdministrators(tokens) : [];
  const wasAdministrator = isAuthenticationRequired && former.length === 0;
  const notes = wasAdministrator ? [] : [kafkaUserNote(view)];
  if (former.length > 0) {
    notes.push(
      `The source seems to have had another administrator (${listed(former)}), whose access tokens will need ACLs or an entry in super.users.`,
    );
  }
  if (ids.length === 0) return { notes, risks: [] };
  const ofTokens = `These access tokens of ${ADMIN_PRINCIPAL} will have every permission: ${listed(ids)}.`;
  if (former.length === 0) return { notes: [...notes, ofTokens], risks: [] };
  const message = `${ADMIN_PRINCIPAL} becomes the administrator, but does not seem to have been the source's. ${ofTokens} Revoke them in the source, or straight after the restore.`;
  return { notes, risks: [{ name: "unprotected", message }] };
}

/**
 * Earlier builds let a cluster have another administrator. Returns the candidates, or none if it
 * was User:admin. An administrator owns the cluster's first token, and always has one that never
 * expires.
 */
function otherAdministrators(tokens: readonly AccessTokenState[]): string[] {
  const permanent = tokens.filter(({ expirationTimestampMs }) => expirationTimestampMs < 0);
  // Each restore adds a first token, so only the newest counts.
  const [first] = permanent
    .filter(({ description }) => description === FIRST_TOKEN_DESCRIPTION)
    .sort((a, b) => b.createdTimestampMs - a.createdTimestampMs);
  const candidates = first === undefined ? permanent : [first];
  if (candidates.some(isAdministrators)) return [];
  return candidates.map(({ principal }) => principal).filter((one) => !isBrokerPrincipal(one));
}

/** True of every cluster that requires tokens, but also of every restored one. */
export function hasAdministrator(view: MetadataView): boolean {
  return [...withoutPauses(view.accessTokens())].some(isAdministrators);
}

function isAdministrators({ principal }: AccessTokenState): boolean {
  return principal === ADMIN_PRINCIPAL;
}

/** A user with a certificate or a PLAIN password need not appear in the metadata at all. */
function kafkaUserNote(view: MetadataView): string {
  const signs = signsOfKafkaUser(view);
  const user =
    signs.length === 0
      ? "The metadata does not mention a Kafka user of that name, but a certificate or a PLAIN password could have it."
      : `The source already has a Kafka user of that name, with ${signs.join(", ")}.`;
  return `${ADMIN_PRINCIPAL} becomes the administrator. ${user} With an authorizer and access tokens, super.users must include it. Whoever logs in as that user then gains every permission, whatever its ACLs allow or deny, but keeps its quotas. If that user should stay restricted, give it another name first.`;
}

function signsOfKafkaUser(view: MetadataView): string[] {
  const { name: user } = principalParts(ADMIN_PRINCIPAL);
  const quotas = [...withoutPauses(view.clientQuotas())];
  const signs = {
    "a SCRAM password": [...view.scramCredentials()].some(({ name }) => name === user),
    ACLs: [...view.acls()].some(({ principal }) => principal === ADMIN_PRINCIPAL),
    quotas: quotas.some(({ entity }) =>
      entity.some(({ entityType, entityName }) => entityType === "user" && entityName === user),
    ),
    "delegation tokens": view.delegationTokenCountOf(ADMIN_PRINCIPAL) > 0,
  };
  return Object.entries(signs).flatMap(([sign, isFound]) => (isFound ? [sign] : []));
}
