/**
 * Planted bugs in administrative requests: ACLs, configs, quotas, credentials, tokens,
 * reassignments and elections.
 */

import type { Mutant } from "./mutant.ts";

const AUTHORIZER = "src/state/acls/standard-authorizer.ts";
const WRITER = "src/state/metadata-writer.ts";
const CHANGE = "src/state/partitions/partition-change.ts";
const REASSIGNMENT = "src/state/partitions/partition-reassignment.ts";
const BALANCE = "src/state/brokers/decide-leader-balance.ts";
const PARTITION_WRITER = "src/state/partitions/partition-writer.ts";

export const ADMINISTRATION_MUTANTS: readonly Mutant[] = [
  {
    name: "acl-deny-ignored",
    detectedBy: "acls-enforced",
    description: "a DENY ACL is ignored when another ACL allows the operation",
    patches: [
      {
        file: AUTHORIZER,
        find: 'if (acl.permissionType === Permission.DENY) return { kind: "acl", acl };',
        replace: "if (acl.permissionType === Permission.DENY) continue;",
      },
    ],
  },
  {
    name: "acl-all-operations-ignored",
    description: "an ACL for all operations does not cover the single operations (KAFKA-13697)",
    patches: [
      {
        file: AUTHORIZER,
        find: "if (acl.operation === AclOperation.ALL || acl.operation === operation) return true;",
        replace: "if (acl.operation === operation) return true;",
      },
    ],
  },
  {
    name: "validate-only-writes",
    detectedBy: "settings",
    description: "AlterConfigs with validateOnly changes configs",
    patches: [
      {
        file: "src/state/configs/decide-alterations.ts",
        find: "records: validateOnly ? [] : records,",
        replace: "records: validateOnly ? records : records,",
      },
    ],
  },
  {
    name: "quota-not-applied",
    description: "a quota is in the log but not in the state",
    patches: [
      {
        file: WRITER,
        find: "recordRow, removed ? null : record),",
        replace: "recordRow, removed ? record : null),",
      },
    ],
  },
  {
    name: "scram-deletion-not-written",
    description: "the deletion of a SCRAM credential is acknowledged and not written",
    patches: [
      {
        file: "src/state/credentials/decide-alter-user-scram-credentials.ts",
        find: 'records.push({ type: "removeUserScramCredential", version: 0, data: { name, mechanism } });',
        replace:
          'if (mechanism > 9) records.push({ type: "removeUserScramCredential", version: 0, data: { name, mechanism } });',
      },
    ],
  },
  {
    name: "expired-token-stays",
    detectedBy: "delegation-tokens",
    description: "expired delegation tokens are removed an hour late",
    patches: [
      {
        file: "src/state/credentials/decide-token-expiry.ts",
        find: "boolean => isExpired(token, nowMs);",
        replace: "boolean => isExpired(token, nowMs - 3_600_000);",
      },
    ],
  },
  {
    name: "token-renewed-beyond-max",
    favour: (plan) => ({
      ...plan,
      administrators: 3,
      clients: 1,
      faults: [],
      properties: {
        "quorate.client.buffer.max.bytes": "1048576",
        "delegation.token.secret.key": "simulated secret",
        "delegation.token.max.lifetime.ms": "20000",
        "delegation.token.expiry.time.ms": "20000",
      },
    }),
    description: "a renewal may extend a delegation token beyond its maximum lifetime",
    patches: [
      {
        file: "src/state/credentials/decide-token-expiry.ts",
        find: "endOfPeriod(nowMs, periodMs, token.maxTimestampMs)",
        replace: "endOfPeriod(nowMs, periodMs)",
      },
    ],
  },
  {
    name: "reassignment-drops-replicas-early",
    description: "a reassignment removes replicas when it starts",
    patches: [
      {
        file: REASSIGNMENT,
        find: "replicas: [...target, ...removingReplicas],",
        replace: "replicas: [...target, ...removingReplicas.slice(1)],",
      },
    ],
  },
  {
    name: "reassignment-completes-early",
    detectedBy: "reassignments",
    description: "a reassignment completes before all new replicas are in sync",
    patches: [
      {
        file: CHANGE,
        find: "if (removesAll || !includesAll(inSync, addingReplicas)) return desired;",
        replace: "if (removesAll || inSync.length === 0) return desired;",
      },
    ],
  },
  {
    name: "elr-not-cleared",
    description: "the ELR is not cleared when the ISR has min.insync.replicas again",
    patches: [
      {
        file: CHANGE,
        find: "if (isr.length >= minInsyncReplicas) return [];",
        replace: "if (isr.length > minInsyncReplicas) return [];",
      },
    ],
  },
  {
    name: "leaders-never-balanced",
    knownSeed: 13,
    detectedBy: "partitions-have-leaders",
    description: "leaders are not balanced",
    patches: [
      {
        file: BALANCE,
        find: 'const elections = new Elections(view, "preferred");',
        replace: 'const elections = new Elections(view, "unclean");',
      },
    ],
  },
  {
    name: "deleted-topic-stays-in-broker-index",
    detectedBy: "indexes",
    description: "the index of a broker keeps a page of a deleted topic",
    patches: [
      {
        file: PARTITION_WRITER,
        find: "for (const broker of brokers)",
        replace: "for (const broker of [...brokers].slice(1))",
      },
    ],
  },
];
