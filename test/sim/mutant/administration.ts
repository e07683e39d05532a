/** Planted bugs in administrative requests: ACLs, configs, quotas, credentials, tokens, reassignments and elections. */

import type { Mutant } from "./mutant.ts";

const AUTHORIZER = "src/state/acls/standard-authorizer.ts";
const ACL_INDEX = "src/state/acls/acl-index.ts";
const WRITER = "src/state/metadata-writer.ts";
const CHANGE = "src/state/partitions/partition-change.ts";
const REASSIGNMENT = "src/state/partitions/partition-reassignment.ts";
const BALANCE = "src/state/brokers/decide-leader-balance.ts";
const PARTITION_WRITER = "src/state/partitions/partition-writer.ts";
const INDEX_EDITS = "src/state/table/index-edits.ts";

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
        find: "if (acl.operation === Operation.ALL || acl.operation === operation) return true;",
        replace: "if (acl.operation === operation) return true;",
      },
    ],
  },
  {
    name: "acl-host-ignored",
    description: "an ACL applies to requests from every host",
    patches: [
      {
        file: AUTHORIZER,
        find: "if (acl.host !== WILDCARD && acl.host !== host && !isInCidr(host, acl.host)) return false;",
        replace: 'if (acl.host === "" && isInCidr(host, acl.host)) return false;',
      },
    ],
  },
  {
    name: "acl-prefix-shadows-longer-prefix",
    description: "an ACL on a short prefix hides ACLs on longer prefixes (KAFKA-14265)",
    patches: [
      {
        file: ACL_INDEX,
        find: "found.push(...subtree.filter((pattern) => resourceName.startsWith(pattern.resourceName)));",
        replace:
          "found.push(...subtree.filter((pattern) => resourceName.startsWith(pattern.resourceName)).slice(0, 1));",
      },
    ],
  },
  {
    name: "stale-acl-cache",
    description: "cached ACLs are reused after ACLs were added or removed",
    patches: [
      {
        file: ACL_INDEX,
        find: "const INDEXES = new WeakMap<MetadataView, AclIndex>();",
        replace: `const INDEXES = {
  uses: 0,
  kept: undefined as AclIndex | undefined,
  get(_view: MetadataView) { this.uses += 1; return this.uses % 40 === 0 ? undefined : this.kept; },
  set(_view: MetadataView, index: AclIndex) { this.kept = index; },
};`,
      },
    ],
  },
  {
    name: "acl-uses-committed-view",
    knownSeed: 1,
    favour: (plan) => ({
      ...plan,
      administrators: 3,
      clients: 1,
      faults: [],
      rates: { ...plan.rates, crashAfterRevocation: 1000 },
    }),
    description:
      "a new leader authorizes with the ACLs that it knows to be committed, which may lack a committed revocation",
    patches: [
      {
        file: "src/controller/authorization/create-caller.ts",
        find: "const view = quorum.isActive ? quorum.view() : quorum.committedView();",
        replace: "const view = quorum.isActive ? quorum.committedView() : quorum.committedView();",
      },
    ],
  },
  {
    name: "removed-acl-stays-in-index",
    description: "a removed ACL stays in the index by resource",
    patches: [
      {
        file: WRITER,
        find: "    edits.set(aclIndexKey(aclOf(known)), recordRow, null);\n",
        replace: "    aclIndexKey(aclOf(known));\n",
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
    name: "stale-config-cache",
    description: "decoded configs are reused after a change",
    patches: [
      {
        file: "src/state/record-effects.ts",
        find: '  "producerIds",\n',
        replace: '  "producerIds",\n  "config",\n',
      },
    ],
  },
  {
    name: "removed-quota-stays",
    description: "a removed quota keeps its value",
    patches: [
      {
        file: WRITER,
        find: "recordRow, removed ? null : record),",
        replace: "recordRow, removed ? record : record),",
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
    knownSeed: 13,
    description: "a renewal may extend a delegation token beyond its maximum lifetime",
    patches: [
      {
        file: "src/state/credentials/decide-token-expiry.ts",
        find: "const expirationTimestampMs = Math.min(token.maxTimestampMs, targetMs);",
        replace: "const expirationTimestampMs = targetMs;",
      },
    ],
  },
  {
    name: "cancelled-reassignment-keeps-replicas",
    description: "a cancelled reassignment keeps the added replicas",
    patches: [
      { file: REASSIGNMENT, find: "      replicas: remaining,\n", replace: "      replicas,\n" },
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
    name: "elr-survives-min-isr-change",
    knownSeed: 18,
    description: "the ELR is not cleared when min.insync.replicas changes",
    patches: [
      {
        file: "src/state/configs/config-records.ts",
        find: "if (view.featureLevel(ELR_FEATURE) === 0) return [];",
        replace: "if (view.featureLevel(ELR_FEATURE) >= 0) return [];",
      },
    ],
  },
  {
    name: "elects-fenced",
    description: "an election takes a replica on a fenced broker",
    patches: [
      {
        file: "src/state/partitions/topic-rules.ts",
        find: "(replica === assumedActive || isActive(view, replica)) &&",
        replace:
          "(replica === assumedActive || isActive(view, replica) || view.broker(replica) !== null) &&",
      },
    ],
  },
  {
    name: "unclean-election-not-enabled",
    description:
      "leaderless partitions get an unclean leader although the topic does not enable it",
    patches: [
      {
        file: BALANCE,
        find: "isDefault ? [ALL_TOPICS] :",
        replace: "true ? [ALL_TOPICS] :",
      },
      {
        file: BALANCE,
        find: "rules.rulesOf(at.topicId).uncleanElection ?",
        replace: "true ?",
      },
    ],
  },
  {
    name: "preferred-election-is-unclean",
    description: "a preferred election falls back to an unclean one",
    patches: [
      {
        file: "src/state/partitions/decide-elect-leaders.ts",
        find: "{ ...this.#rules.changeRules(topicId, partition), mode: this.#type },",
        replace: '{ ...this.#rules.changeRules(topicId, partition), mode: "unclean" },',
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
    name: "deleted-topic-keeps-marks",
    description: "the marks of a topic's pages stay when the topic is deleted",
    patches: [
      {
        file: PARTITION_WRITER,
        find: "for (const mark of marksOf(content)) {",
        replace: "for (const mark of [...marksOf(content)].slice(1)) {",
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
        find: "for (const broker of brokersOf(content))",
        replace: "for (const broker of [...brokersOf(content)].slice(1))",
      },
    ],
  },
  {
    name: "broker-index-keeps-newest-topic-only",
    knownSeed: 139,
    detectedBy: "indexes",
    description:
      "the index of a broker keeps only the newest of the topics that were created together",
    patches: [
      {
        file: INDEX_EDITS,
        find: "this.#edits.grow(key, firstPagesRow, longer);",
        replace: "this.#edits.grow(key, firstPagesRow, () => longer(null));",
      },
    ],
  },
  {
    name: "page-mark-not-removed",
    detectedBy: "indexes",
    description: "a page keeps its mark when none of its partitions needs it",
    patches: [
      {
        file: INDEX_EDITS,
        find: "if (after.includes(mark)) continue;",
        replace: "continue;",
      },
    ],
  },
];
