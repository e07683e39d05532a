/**
 * The numbers and names of Kafka's ACLs: resource types, pattern types, operations and permissions
 * (KIP-11, KIP-290).
 */

/** The values of AccessControlEntryRecord. Filters also use ANY and MATCH. */
export const ResourceType = {
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

export const PatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;

export const AclOperation = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

export const Permission = { ANY: 1, DENY: 2, ALLOW: 3 } as const;

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_NAME = "kafka-cluster";
/** Matches every resource name (as a literal pattern) or every host. */
export const WILDCARD = "*";
export const WILDCARD_PRINCIPAL = "User:*";

/** The name of a value in one of the tables above; UNKNOWN if there is none. */
export function nameOf(table: Readonly<Record<string, number>>, value: number): string {
  return Object.keys(table).find((name) => table[name] === value) ?? "UNKNOWN";
}
