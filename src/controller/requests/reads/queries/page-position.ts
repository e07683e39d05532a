/**
 * Positions in long lists. Clients send them back in page tokens, so they are validated like any
 * other input.
 */

import { parseClientJson } from "../../../../base/client-json.ts";
import { isUuid, type Uuid } from "../../../../base/uuid.ts";
import type {
  AclPosition,
  ClientQuotaState,
  ConfigSetting,
  PartitionPosition,
  QuotaEntityPart,
  ScramCredentialState,
} from "../../../../state/model/metadata-view.ts";

export type PositionParts = readonly (string | number)[];

/** The position in a page token has the wrong form, or does not exist in the list. */
export class InvalidPositionError extends Error {}

const MAX_TEXT_LENGTH = 32_767;

export function positionText(parts: PositionParts): string {
  return JSON.stringify(parts);
}

/**
 * Reads the parts of a position in order. Throws an InvalidPositionError for a part that is missing
 * or has another type.
 */
export class PositionReader {
  readonly #parts: readonly unknown[];
  #index = 0;

  constructor(text: string) {
    this.#parts = partsOf(text);
  }

  text(): string {
    const part = this.#next();
    if (typeof part !== "string" || part.length > MAX_TEXT_LENGTH || !part.isWellFormed()) {
      throw new InvalidPositionError();
    }
    return part;
  }

  offset(): number {
    return this.number(Number.MAX_SAFE_INTEGER);
  }

  number(max = 2 ** 31): number {
    const part = this.#next();
    if (typeof part !== "number" || !Number.isInteger(part) || part < 0 || part > max) {
      throw new InvalidPositionError();
    }
    return part;
  }

  uuid(): Uuid {
    const part = this.text();
    if (!isUuid(part)) throw new InvalidPositionError();
    return part;
  }

  /** The remaining parts as a position of their own; null when there are none. */
  rest(): string | null {
    const parts = this.#parts.slice(this.#index);
    return parts.length === 0 ? null : JSON.stringify(parts);
  }

  #next(): unknown {
    const part = this.#parts[this.#index];
    this.#index += 1;
    return part;
  }
}

function partsOf(text: string): readonly unknown[] {
  try {
    const parts: unknown = parseClientJson(text);
    if (Array.isArray(parts)) return parts;
  } catch {
    // Not JSON.
  }
  throw new InvalidPositionError();
}

export function partitionPosition(text: string): PartitionPosition {
  const reader = new PositionReader(text);
  return { topicId: reader.uuid(), partitionIndex: reader.number() };
}

export function aclPosition(text: string): AclPosition {
  const reader = new PositionReader(text);
  return {
    resourceType: reader.number(),
    patternType: reader.number(),
    resourceName: reader.text(),
    principal: reader.text(),
    host: reader.text(),
    id: reader.uuid(),
  };
}

export function aclParts(acl: AclPosition): PositionParts {
  return [acl.resourceType, acl.patternType, acl.resourceName, acl.principal, acl.host, acl.id];
}

export function settingPosition(text: string): Pick<ConfigSetting, "resourceName" | "name"> {
  const reader = new PositionReader(text);
  return { resourceName: reader.text(), name: reader.text() };
}

type QuotaPosition = Pick<ClientQuotaState, "entity" | "key">;

/**
 * The quota key, then the type and name of each entity part. An empty name stands for the default
 * entity.
 */
export function quotaPosition(text: string): QuotaPosition {
  const reader = new PositionReader(text);
  const key = reader.text();
  const entity: QuotaEntityPart[] = [];
  while (reader.rest() !== null) {
    const entityType = reader.text();
    const name = reader.text();
    entity.push({ entityType, entityName: name === "" ? null : name });
  }
  return { entity, key };
}

export function quotaParts({ entity, key }: QuotaPosition): PositionParts {
  return [key, ...entity.flatMap(({ entityType, entityName }) => [entityType, entityName ?? ""])];
}

type CredentialPosition = Pick<ScramCredentialState, "name" | "mechanism">;

export function credentialPosition(text: string): CredentialPosition {
  const reader = new PositionReader(text);
  return { name: reader.text(), mechanism: reader.number() };
}

export function credentialParts({ name, mechanism }: CredentialPosition): PositionParts {
  return [name, mechanism];
}
