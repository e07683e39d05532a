// Describes the source of a restore, an import or an export.

import { complete, withoutPauses } from "../../src/base/steps.ts";
import { DEFAULT_ADMIN_PRINCIPAL } from "../../src/controller/config/administrator.ts";
import { levelName } from "../../src/state/features/metadata-version.ts";
import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { readingPolicies } from "../../src/state/policies/policy-set.ts";
import { tableLines } from "../output/table.ts";
import { configNotes, invalidConfigs } from "./config-notes.ts";
import { operationNotes } from "./operation-notes.ts";
import type { ReplayedCopy } from "./replay.ts";
import { type LogDirectory, rootOf } from "./sources/log-directory.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";

export function describeSource(
  replayed: ReplayedCopy,
  selected: MetadataCopy,
  copies: readonly MetadataCopy[],
  directories: readonly LogDirectory[],
): string[] {
  const { view, id } = replayed;
  const rows = copies.map((copy) => {
    const { node, end, highestEpoch, path } = copy;
    const use = copy === selected ? "selected" : "compared";
    return [use, node?.id ?? "-", end.endOffset, end.epoch, highestEpoch, path];
  });
  const withLog = new Set(copies.map(({ path }) => rootOf(path)));
  for (const { node, path } of directories)
    if (!withLog.has(path)) rows.push(["partitions only", node.id, "-", "-", "-", path]);
  const notes = new Set(copies.flatMap((copy) => copy.notes ?? []));
  for (const note of [...configNotes(view), ...operationNotes(view)]) notes.add(note);
  for (const { sentence } of invalidConfigs(replayed)) notes.add(sentence);
  if (id.endOffset > selected.end.endOffset) notes.add("An open metadata transaction is aborted.");
  if (selected.kind === "backup") {
    notes.add(
      "All configs return to their values in the backup. If a retention was raised since, brokers delete the older messages: set it again before they start.",
    );
  }
  if (view.delegationTokenCount() > 0) {
    notes.add("Delegation tokens need the delegation.token.secret.key of the former controllers.");
  }
  if (mayHaveOtherAdministrator(view)) {
    notes.add(
      `The source may have had an administrator other than ${DEFAULT_ADMIN_PRINCIPAL}. If so, name it with --admin-principal, which needs --url. Otherwise its tokens will need ACLs, and all tokens of ${DEFAULT_ADMIN_PRINCIPAL} will have every permission.`,
    );
  }
  const { length: policyCount } = complete(readingPolicies(view)).policies;
  if (policyCount > 0) {
    notes.add(
      `The copy has topic policies (${policyCount}). Quorate's controllers keep them. Apache's controllers ignore them, also their deletion protection.`,
    );
  }
  return [
    ...tableLines(["COPY", "NODE", "END OFFSET", "LAST EPOCH", "HIGHEST EPOCH", "PATH"], rows),
    "",
    `Cluster: ${selected.clusterId}, metadata.version ${levelName(view.metadataVersion())}`,
    `Contents: ${describeContents(view)}`,
    ...[...notes].map((note) => `Note: ${note}`),
  ];
}

/**
 * The metadata does not name its administrator, so we go by two signs: an administrator always has
 * a token that never expires, and needs no ACLs.
 */
function mayHaveOtherAdministrator(view: MetadataView): boolean {
  const isDefault = ({ principal }: { principal: string }) => principal === DEFAULT_ADMIN_PRINCIPAL;
  const tokens = [...withoutPauses(view.accessTokens())];
  const permanent = tokens.filter(({ expirationTimestampMs }) => expirationTimestampMs < 0);
  if (permanent.every(isDefault)) return false;
  return !permanent.some(isDefault) || [...view.acls()].some(isDefault);
}

/** Counts the items in the metadata, as in "brokers 3, topics 12, partitions 96". */
export function describeContents(view: MetadataView): string {
  const topics = [...withoutPauses(view.searchTopics(""))];
  const counts = {
    brokers: view.brokers().length,
    topics: topics.length,
    partitions: topics.reduce((sum, { partitionCount }) => sum + partitionCount, 0),
    ACLs: [...view.acls()].length,
    quotas: [...withoutPauses(view.clientQuotas())].length,
    "SCRAM credentials": [...view.scramCredentials()].length,
    "access tokens": view.accessTokenCount(),
  };
  return Object.entries(counts)
    .map(([name, count]) => `${name} ${count}`)
    .join(", ");
}
