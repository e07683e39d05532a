/** Settings: all metadata that administrators set, as text values by key. */

import type { AclState, QuotaEntityPart } from "../../../src/state/model/metadata-view.ts";

/** The requested value of a setting; null removes it. */
export interface SettingChange {
  readonly key: string;
  readonly value: string | null;
  /** True if the controller may take it for a held min.insync.replicas that is written back. */
  readonly mayBeWriteBack?: boolean;
}

export function configKey(resourceType: number, resourceName: string, name: string): string {
  return `config ${resourceType} ${resourceName} ${name}`;
}

export function quotaKey(entity: readonly QuotaEntityPart[], key: string): string {
  const parts = entity.map(({ entityType, entityName }) =>
    JSON.stringify([entityType, entityName]),
  );
  return `quota ${parts.sort().join()} ${key}`;
}

export function credentialKey(user: string, mechanism: number): string {
  return `credential ${user} ${mechanism}`;
}

/** Salt and iterations identify a credential, whose keys cannot be read back. */
export function credentialValue(iterations: number, salt: Uint8Array): string {
  return `${iterations} ${salt.join()}`;
}

/** The value is the expiration time in ms. */
export function tokenKey(tokenId: string): string {
  return `token ${tokenId}`;
}

export type AclText = Omit<AclState, "id">;

/** The value is "present". */
export function aclKey(acl: AclText): string {
  const { resourceType, patternType, resourceName, principal, host, operation, permissionType } =
    acl;
  const fields = [resourceType, patternType, resourceName, principal, host, operation];
  return `acl ${JSON.stringify([...fields, permissionType])}`;
}

export const PRESENT = "present";

/** The value is the feature level. */
export function featureKey(name: string): string {
  return `feature ${name}`;
}

/**
 * The value lists the replicas of the partition in order. A request sets the beginning of the list.
 */
export function replicasKey(topic: string, partitionIndex: number): string {
  return `replicas ${topic} ${partitionIndex}`;
}

/** The value is "true" while the partition is being reassigned. */
export function reassigningKey(topic: string, partitionIndex: number): string {
  return `reassigning ${topic} ${partitionIndex}`;
}
