/**
 * AlterClientQuotas (KIP-546, KIP-612): sets and removes quotas of users, client ids and IP
 * addresses.
 */

import { ErrorCode, errorText } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { CompoundKeys, SeededMap } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import { stringHashCode } from "../java/hash-order.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { isHostAddress } from "../java/host-address.ts";
import {
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  responseOnly,
} from "../model/decision.ts";
import type { MetadataView, QuotaEntityPart } from "../model/metadata-view.ts";

type Request = RequestOf<"alterClientQuotas">;
type Response = ResponseInit<"alterClientQuotas">;
type Result = NonNullable<Response["entries"]>[number];

/** The initial capacity of the map in which an Apache controller collects a validated entity. */
const VALIDATED_CAPACITY = 3;

/**
 * The type and the maximum of a quota that must be a whole number; null when fractions are allowed.
 */
type Kind = { readonly text: string; readonly max: number } | null;

const LONG: Kind = { text: "a LONG", max: 2 ** 63 };
const USER_QUOTAS: ReadonlyMap<string, Kind> = new Map([
  ["producer_byte_rate", LONG],
  ["consumer_byte_rate", LONG],
  ["request_percentage", null],
  ["controller_mutation_rate", null],
]);
const IP_QUOTAS: ReadonlyMap<string, Kind> = new Map([
  ["connection_creation_rate", { text: "an INT", max: 2 ** 31 - 1 }],
]);
const ENTITY_TYPES: ReadonlySet<string> = new Set(["user", "client-id", "ip"]);

/** The quotas that are valid for an IP address, or for a user or client ID. */
export function allowedQuotas({ isIp }: { readonly isIp: boolean }): ReadonlyMap<string, Kind> {
  return isIp ? IP_QUOTAS : USER_QUOTAS;
}

/**
 * Each entity succeeds or fails as a whole. Error codes: INVALID_REQUEST for one entity,
 * POLICY_VIOLATION for all when there are too many changes. Repeating an entity is an error,
 * although its first changes are applied.
 */
export function* decideAlterClientQuotas(
  request: Request,
  view: MetadataView,
): Steps<Decision<Response>> {
  const records: NewRecord[] = [];
  const results = new HashedMap<Result>();
  const keys = new CompoundKeys();
  for (const { entity: parts, ops } of request.entries) {
    const entity = new Entity(parts);
    const changes = new HashedMap<number | null>(ops.length);
    const entityKey = keys.of(entity.sortedNames);
    let repeated = results.has(entityKey);
    for (const { key, value, remove } of ops) {
      if (changes.has(key)) repeated = true;
      else changes.set(key, remove ? null : value);
    }
    const altered = repeated
      ? invalid(`Ignoring duplicate entity ${entity}`)
      : alter(view, entity, changes);
    const refusal = altered instanceof Refusal ? altered : null;
    if (!(altered instanceof Refusal)) records.push(...altered);
    const result = { ...errorFields(refusal), entity: entity.parts };
    results.set(entityKey, result, entity.hashCode);
    if (records.length > MAX_RECORDS_PER_USER_OP) return responseOnly(refuseRequest(request));
    yield;
  }
  return {
    records: request.validateOnly ? [] : records,
    atomic: true,
    response: { entries: results.values() },
  };
}

/** A quota entity, as a map from types to names. If a type is repeated, the last name wins. */
class Entity {
  readonly parts: readonly QuotaEntityPart[];
  readonly names: ReadonlyMap<string, string | null>;

  constructor(given: readonly QuotaEntityPart[]) {
    const names = new HashedMap<string | null>(given.length);
    for (const { entityType, entityName } of given) names.set(entityType, entityName);
    this.names = new SeededMap(names.entries());
    this.parts = [...this.names].map(([entityType, entityName]) => ({ entityType, entityName }));
  }

  /** The types and names in a fixed order, for comparing entities. */
  get sortedNames(): (string | null)[] {
    return [...this.names].sort(([a], [b]) => (a < b ? -1 : 1)).flat();
  }

  get hashCode(): number {
    let sum = 0;
    for (const [type, name] of this.names) {
      sum = (sum + (stringHashCode(type) ^ (name === null ? 0 : stringHashCode(name)))) | 0;
    }
    return (31 + sum) | 0;
  }

  toString(): string {
    const parts = [...this.names].map(([type, name]) => `${type}=${name}`);
    return `ClientQuotaEntity(entries={${parts.join(", ")}})`;
  }
}

/** The records that change the quotas of one entity. Error code: INVALID_REQUEST. */
function alter(
  view: MetadataView,
  entity: Entity,
  changes: HashedMap<number | null>,
): NewRecord[] | Refusal {
  const problem = typeProblem(entity) ?? combinationProblem(entity);
  if (problem !== null) return invalid(problem);
  const allowed = allowedQuotas({ isIp: entity.names.has("ip") });
  const current = view.clientQuotasOf(entity.parts);
  const records: NewRecord[] = [];
  for (const [key, value] of changes.entries()) {
    if (value === null) {
      if (current.has(key)) records.push(quotaRecord(entity, { key, value: 0, remove: true }));
      continue;
    }
    const valueProblem = quotaProblem(allowed, key, value);
    if (valueProblem !== null) return invalid(valueProblem);
    if (current.get(key) !== value) {
      records.push(quotaRecord(entity, { key, value, remove: false }));
    }
  }
  return records;
}

function invalid(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}

function quotaRecord(
  { parts }: Entity,
  quota: { readonly key: string; readonly value: number; readonly remove: boolean },
): NewRecord {
  const validated = new HashedMap<QuotaEntityPart>(VALIDATED_CAPACITY);
  for (const part of parts) validated.set(part.entityType, part);
  const data: EveryField<"clientQuota"> = { entity: validated.values(), ...quota };
  return { type: "clientQuota", version: 0, data };
}

function typeProblem({ names }: Entity): string | null {
  if (names.size === 0) return "Invalid empty client quota entity";
  for (const [type, name] of names) {
    if (!ENTITY_TYPES.has(type)) return `Unhandled client quota entity type: ${type}`;
    if (name === "") return `Empty ${type} not supported`;
  }
  return null;
}

function combinationProblem({ names }: Entity): string | null {
  if (!names.has("ip")) return null;
  if (names.size > 1) {
    return "Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId";
  }
  const address = names.get("ip") ?? null;
  if (address === null || isHostAddress(address)) return null;
  return `${address} is not a valid IP or resolvable host.`;
}

function quotaProblem(
  allowed: ReadonlyMap<string, Kind>,
  key: string,
  value: number,
): string | null {
  const kind = allowed.get(key);
  if (kind === undefined) return `Invalid configuration key ${key}`;
  if (!Number.isFinite(value)) return `Quota ${key} must be a finite number`;
  if (value <= 0) return `Quota ${key} must be greater than 0`;
  if (kind === null) return null;
  if (value > kind.max) return `Proposed value for ${key} is too large for ${kind.text}.`;
  return value % 1 > 1e-6 ? `${key} cannot be a fractional value.` : null;
}

/** Refuses all entities of the request, in its order. */
function refuseRequest({ entries }: Request): Response {
  const errorCode = ErrorCode.POLICY_VIOLATION;
  const errorMessage = errorText(errorCode);
  return { entries: entries.map(({ entity }) => ({ errorCode, errorMessage, entity })) };
}
