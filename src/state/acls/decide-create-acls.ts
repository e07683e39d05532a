/** CreateAcls (KIP-140, KIP-290): adds the valid ACLs that do not exist yet. */

import { ErrorCode } from "../../base/error-code.ts";
import type { Prng } from "../../base/prng.ts";
import { Refusal } from "../../base/refusal.ts";
import { CompoundKeys } from "../../base/seeded-keys.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import { randomUuid } from "../../base/uuid.ts";
import {
  AclOperation,
  CLUSTER_NAME,
  nameOf,
  PatternType,
  Permission,
  ResourceType,
  WILDCARD,
} from "../../protocol/acl-vocabulary.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import { levelName, MetadataVersion } from "../features/metadata-version.ts";
import { canonicalAclHost } from "../model/acl-host.ts";
import {
  BATCH_TOO_LARGE,
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  responseOnly,
} from "../model/decision.ts";
import type { AclState, MetadataView } from "../model/metadata-view.ts";
import { cidrRefusal } from "./cidr.ts";

type Response = ResponseInit<"createAcls">;
type Creation = RequestOf<"createAcls">["creations"][number];

interface CreateAclsContext {
  readonly prng: Prng;
  readonly authorizerEnabled: boolean;
}

/**
 * Error codes for one ACL: INVALID_REQUEST, UNSUPPORTED_VERSION. For all of them:
 * SECURITY_DISABLED, UNKNOWN_SERVER_ERROR when one is a filter. For all valid ones:
 * POLICY_VIOLATION.
 */
export function* decideCreateAcls(
  { creations }: RequestOf<"createAcls">,
  view: MetadataView,
  { prng, authorizerEnabled }: CreateAclsContext,
): Steps<Decision<Response>> {
  if (!authorizerEnabled) {
    const disabled = new Refusal(ErrorCode.SECURITY_DISABLED, "No Authorizer is configured.");
    return refuseAll(creations, disabled);
  }
  if (creations.some(isFilter)) {
    return refuseAll(creations, new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR));
  }
  const known = new KnownAcls(view);
  const records: NewRecord[] = [];
  const checked = creations.map((creation) => ({ creation, refusal: resourceRefusal(creation) }));
  const results: NonNullable<Response["results"]>[number][] = [];
  for (const { creation, refusal } of checked) {
    if (results.length > 0) yield;
    const outcome = refusal ?? entryRefusal(creation, view) ?? (yield* known.add(creation));
    if (outcome === true) records.push(recordOf(creation, prng));
    results.push(outcome instanceof Refusal ? errorFields(outcome) : {});
  }
  if (records.length <= MAX_RECORDS_PER_USER_OP) {
    return { records, atomic: true, response: { results } };
  }
  const tooMany = new Refusal(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE);
  return responseOnly({ results: checked.map(({ refusal }) => errorFields(refusal ?? tooMany)) });
}

function refuseAll(creations: readonly Creation[], refusal: Refusal): Decision<Response> {
  return responseOnly({ results: creations.map(() => errorFields(refusal)) });
}

/** ANY and MATCH are only valid in filters. */
function isFilter(creation: Creation): boolean {
  const { ANY, MATCH } = PatternType;
  return (
    creation.resourceType === ResourceType.ANY ||
    creation.resourcePatternType === ANY ||
    creation.resourcePatternType === MATCH ||
    creation.operation === AclOperation.ANY ||
    creation.permissionType === Permission.ANY
  );
}

/**
 * Validates an ACL's resource. Kafka checks the resources of all ACLs before their other fields.
 */
function resourceRefusal({ resourceType, resourceName }: Creation): Refusal | null {
  if (resourceType === ResourceType.CLUSTER && resourceName !== CLUSTER_NAME) {
    return invalid(`The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`);
  }
  return resourceName === "" ? invalid("Invalid empty resource name") : null;
}

function entryRefusal(creation: Creation, view: MetadataView): Refusal | null {
  const unknown = [
    ["resourceType", nameOf(ResourceType, creation.resourceType)],
    ["patternType", nameOf(PatternType, creation.resourcePatternType)],
    ["operation", nameOf(AclOperation, creation.operation)],
    ["permissionType", nameOf(Permission, creation.permissionType)],
  ].find(([, name]) => name === "UNKNOWN");
  if (unknown !== undefined) return invalid(`Invalid ${unknown.join(" ")}`);
  const { principal, host } = creation;
  if (!principal.includes(":")) {
    const reason = "no colon is present separating the principal type from the principal name";
    return invalid(`Could not parse principal from \`${principal}\` (${reason})`);
  }
  return hostRefusal(host, view);
}

function hostRefusal(host: string, view: MetadataView): Refusal | null {
  if (host === "") return invalid("Host pattern cannot be null or empty");
  if (host === WILDCARD || !host.includes("/")) return null;
  if (view.metadataVersion() < MetadataVersion.CIDR_ACLS) {
    const level = levelName(MetadataVersion.CIDR_ACLS);
    return new Refusal(
      ErrorCode.UNSUPPORTED_VERSION,
      `CIDR-based ACL host patterns require metadata version ${level} or higher.`,
    );
  }
  return cidrRefusal(host);
}

function invalid(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}

/**
 * Detects duplicates among the existing ACLs and those that the request has added. It reads only
 * the ACLs with the same pattern, principal and host, and reads each such group once.
 */
class KnownAcls {
  readonly #view: MetadataView;
  readonly #keys = new CompoundKeys();
  readonly #byScope = new Map<string, Set<string>>();

  constructor(view: MetadataView) {
    this.#view = view;
  }

  /** Returns false when the ACL exists already. */
  *add(creation: Creation): Steps<boolean> {
    const { resourceType, resourcePatternType: patternType, resourceName, principal } = creation;
    const host = creation.host.includes("/") ? WILDCARD : canonicalAclHost(creation.host);
    const scope = { resourceType, patternType, resourceName, principal, host };
    const key = this.#keys.of(Object.values(scope));
    let known = this.#byScope.get(key);
    if (known === undefined) {
      known = new Set(yield* mapSteps(this.#view.acls(undefined, scope), entryText));
      this.#byScope.set(key, known);
    }
    const entry = entryText(creation);
    if (known.has(entry)) return false;
    known.add(entry);
    return true;
  }
}

/** Identifies an ACL among those of its pattern and principal. */
function entryText({
  host,
  operation,
  permissionType,
}: Pick<AclState, "host" | "operation" | "permissionType">): string {
  return `${operation} ${permissionType} ${host}`;
}

function recordOf({ resourcePatternType, ...entry }: Creation, prng: Prng): NewRecord {
  const id = randomUuid(prng);
  const data: EveryField<"accessControlEntry"> = { ...entry, id, patternType: resourcePatternType };
  return { type: "accessControlEntry", version: 0, data };
}
