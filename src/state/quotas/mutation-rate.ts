/**
 * The controller_mutation_rate of users and client ids: partitions that they may create and delete
 * per second (KIP-599).
 */

import type { MetadataView, QuotaEntityPart } from "../model/metadata-view.ts";

export interface Client {
  /** The name of the principal, without its type. */
  readonly user: string;
  /** Empty when the client has not set one. */
  readonly clientId: string;
}

/** The bucket that a client shares, and the rate at which it fills. */
export interface MutationRate {
  /** Equal for all clients that share the bucket. */
  readonly bucket: string;
  readonly partitionsPerSecond: number;
}

/** A name; null for the default of its type; false when the entity does not contain the type. */
type Name = string | null | false;

/** The most specific rate that applies to a client; null when it has no quota. */
export function mutationRate(view: MetadataView, { user, clientId }: Client): MutationRate | null {
  if (!view.hasClientQuotas()) return null;
  for (const [userName, clientName] of closestFirst({ user, clientId })) {
    const entity = [...part("user", userName), ...part("client-id", clientName)];
    const partitionsPerSecond = view.clientQuotasOf(entity).get("controller_mutation_rate");
    if (partitionsPerSecond === undefined) continue;
    // A default applies to each user or client id separately, so they do not share a bucket.
    const sharing = [userName !== false && user, clientName !== false && clientId];
    return { bucket: JSON.stringify(sharing), partitionsPerSecond };
  }
  return null;
}

function part(entityType: string, entityName: Name): QuotaEntityPart[] {
  return entityName === false ? [] : [{ entityType, entityName }];
}

function closestFirst({ user, clientId }: Client): (readonly [user: Name, clientId: Name])[] {
  const all = [
    [user, clientId],
    [user, null],
    [user, false],
    [null, clientId],
    [null, null],
    [null, false],
    [false, clientId],
    [false, null],
  ] as const;
  // Defaults do not apply to empty names.
  return all.filter(([userName, clientName]) => {
    return (userName === false || user !== "") && (clientName === false || clientId !== "");
  });
}
