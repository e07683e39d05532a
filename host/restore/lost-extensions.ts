// Rescues Quorate's extension records, such as access tokens and topic policies, when the newest
// metadata comes from a broker. They are in the broker's log, but Kafka leaves them out of its
// snapshots. We therefore try to replay the log on top of an older copy that has them. If that is
// not possible, the plan says what is lost.

import { NewerFormatError } from "../../src/base/malformed-error.ts";
import { listed } from "../../src/base/name-list.ts";
import { complete, withoutPauses } from "../../src/base/steps.ts";
import { gapRecord } from "../../src/protocol/log-gap.ts";
import { recordTypeOf } from "../../src/protocol/metadata-record.ts";
import { readRecords } from "../../src/protocol/record-batch.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import { applyBatch } from "../../src/state/metadata-writer.ts";
import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { readingPolicies } from "../../src/state/policies/policy-set.ts";
import type { Risk } from "./checks.ts";
import { holdAdvice } from "./operation-notes.ts";
import { type ReplayedCopy, replay } from "./replay.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";
import type { Workspace } from "./sources/workspace.ts";

interface Replayed {
  readonly used: MetadataCopy;
  readonly replayed: ReplayedCopy;
}

/**
 * Replays a broker's log on top of an older controller's copy or backup or, in a recovery, from its
 * own oldest record. Returns null if this is not needed or not possible.
 */
export function withExtensions(
  selected: MetadataCopy,
  copies: readonly MetadataCopy[],
  workspace: Workspace,
  isRecovery: boolean,
): Replayed | null {
  const { batchesAfter, whole } = selected;
  if (batchesAfter === undefined) return null;
  const continued = earlierCopies(selected, copies).map((base) => ({
    ...selected,
    kind: base.kind,
    snapshot: base.snapshot,
    *batches() {
      yield* base.batches();
      yield* batchesAfter(base.end);
    },
  }));
  if (!isRecovery && continued.length === 0) return null;
  if (!omitsExtensions(selected)) return null;
  // An imported log was written by Apache, so replaying all of it would only prolong the outage.
  return firstComplete(isRecovery && whole ? [...continued, whole()] : continued, workspace);
}

/**
 * Handles a copy whose extension records could not be rescued. That is always a risk, because even
 * an older copy cannot tell what was set after it.
 *
 * It also takes over the older copy's log gaps, the offsets that earlier restores skipped. This is
 * safe because a gap, unlike a token or a policy, cannot have been removed since.
 */
export function keepGapsAndNameLosses(
  { used, replayed: { store, view } }: Replayed,
  copies: readonly MetadataCopy[],
  workspace: Workspace,
): { readonly lines: string[]; readonly risks: Risk[] } {
  if (!omitsExtensions(used)) return { lines: [], risks: [] };
  const earlier = firstComplete(earlierCopies(used, copies), workspace);
  const range = `${earlier === null ? "before" : `between offset ${earlier.used.end.endOffset} and`} offset ${used.snapshot?.id.endOffset}`;
  const message = `Any access token, topic policy or kept property that was set ${range} is lost. The snapshot of a broker omits them, and no other source reaches its log. Pass a newer backup, or set them again after the recovery.`;
  const risks: Risk[] = [{ name: "unprotected", message }];
  const lines: string[] = [];
  if (earlier === null) return { lines, risks };
  applyBatch(store, {
    lastOffset: view.offset,
    records: earlier.replayed.view.logGaps().map(gapRecord),
  });
  const { path } = earlier.used;
  const principals = [...withoutPauses(earlier.replayed.view.accessTokens())]
    .filter(({ tokenId }) => view.accessToken(tokenId) === null)
    .map(({ principal }) => principal);
  if (principals.length > 0)
    lines.push(`Lost: the access tokens of ${listed(principals)}, which ${path} has.`);
  const kept = new Set(policyNames(view));
  const lost = policyNames(earlier.replayed.view).filter((name) => !kept.has(name));
  if (lost.length > 0) lines.push(`Lost: the topic policies ${listed(lost)}, which ${path} has.`);
  return { lines, risks };
}

/** Warns that the tokens and policies that an export drops can return through `withExtensions`. */
export function exportAdvice(view: MetadataView): string[] {
  if (view.accessTokenCount() === 0 && policyNames(view).length === 0) return holdAdvice(view);
  return [
    ...holdAdvice(view),
    "Note: The access tokens and topic policies stay in the metadata logs of the brokers, so a later recovery from a broker can bring them back. To prevent that, run `quorate token revoke` and `quorate policy delete` for each while Quorate and the brokers run, and export afterwards.",
  ];
}

/**
 * Whether the snapshot may lack extension records. Snapshots that a broker fetched from us have
 * them, and only those contain a NoOpRecord.
 */
function omitsExtensions({ kind, snapshot }: MetadataCopy): boolean {
  if (kind !== "kafka" || snapshot === null) return false;
  for (const batch of snapshot.batches()) {
    const records = batch.control ? [] : readRecords(batch);
    if (records.some(({ value }) => recordTypeOf(value) === "noOp")) return false;
  }
  return true;
}

/** The copies of Quorate that do not end after `selected`, newest first. */
function earlierCopies(selected: MetadataCopy, copies: readonly MetadataCopy[]): MetadataCopy[] {
  return copies
    .filter(({ kind, end }) => kind !== "kafka" && compareEnds(end, selected.end) <= 0)
    .sort((a, b) => compareEnds(b.end, a.end));
}

/**
 * The first of the copies that has all extension records and can be replayed. Throws if only a
 * newer build could keep its records.
 */
function firstComplete(copies: readonly MetadataCopy[], workspace: Workspace): Replayed | null {
  for (const used of copies) {
    try {
      if (!omitsExtensions(used)) return { used, replayed: replay(used, workspace) };
    } catch (error) {
      if (((error as Error).cause ?? error) instanceof NewerFormatError) throw error;
      // Try the next copy. If none works, the selected copy still has all of Kafka's own metadata.
    }
  }
  return null;
}

function policyNames(view: MetadataView): string[] {
  return complete(readingPolicies(view)).policies.map(({ name }) => name);
}
