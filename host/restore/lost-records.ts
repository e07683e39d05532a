// Tells the operator which metadata records a recovery keeps and loses. We find where each copy of
// the log stops matching the selected copy. Its records after that point are dropped, which is a
// risk if they were committed.

import { listed } from "../../src/base/name-list.ts";
import { sourceEndBefore } from "../../src/protocol/log-gap.ts";
import { decodeRecord } from "../../src/protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../src/protocol/record-batch.ts";
import { votersIn } from "../../src/raft/membership/voter-set.ts";
import { coverageOf, type Risk } from "./checks.ts";
import type { ReplayedCopy } from "./replay.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";

/** How one copy compares with the selected copy. */
interface Comparison {
  readonly copy: MetadataCopy;
  readonly name: string;
  readonly isBroker: boolean;
  /** The end of the records that the selected copy has too. */
  readonly sharedEndOffset: number;
  /** The end of the records that are known to be committed. */
  readonly committedEndOffset: number;
}

const BOOKKEEPING = /^(noOp|rememberedAnswer|forgetAnswers|\w+Transaction)$/;

/**
 * The lines for the plan, and a risk for each kind of copy with committed records that `selected`
 * lacks.
 */
export function lostRecords(
  selected: MetadataCopy,
  replayed: ReplayedCopy,
  copies: readonly MetadataCopy[],
): { readonly lines: string[]; readonly risks: Risk[] } {
  const comparisons = copies.map((copy) => compare(copy, selected, replayed));
  const ahead = comparisons.filter((one) => one.committedEndOffset > one.sharedEndOffset);
  const lines = [
    ...keptLines(selected, comparisons),
    ...comparisons.flatMap(droppedLines),
    unreadLine(selected, replayed, copies, ahead.length > 0),
  ];
  const risk = (name: Risk["name"], isBroker: boolean, consequence: string): Risk[] => {
    const found = ahead.filter((one) => one.isBroker === isBroker);
    const [first] = found.toSorted((a, b) => b.committedEndOffset - a.committedEndOffset);
    if (first === undefined) return [];
    const message = `The selected copy lacks committed records of ${listed(found.map((one) => one.name))}. ${consequence}To keep them instead, add --use ${first.copy.path}`;
    return [{ name, message }];
  };
  const risks = [
    ...risk("brokers-ahead", true, "Such a broker cannot follow the new controllers. "),
    ...risk("committed-loss", false, ""),
  ];
  return { lines, risks };
}

function compare(copy: MetadataCopy, selected: MetadataCopy, replayed: ReplayedCopy): Comparison {
  const { kind, node, path, end, snapshot } = copy;
  const isVoter = replayed.voters.some(({ id }) => id === node?.id);
  const isController =
    isVoter || replayed.view.controllers().some((one) => one.controllerId === node?.id);
  const isBroker = kind === "kafka" && !isController;
  return {
    copy,
    name: node === null ? path : `${isBroker ? "broker" : "controller"} ${node.id}`,
    isBroker,
    sharedEndOffset: sharedEndOffset(copy, selected, replayed),
    // Quorate sends only committed records to brokers.
    committedEndOffset: isBroker
      ? end.endOffset
      : Math.max(copy.committedEndOffset ?? 0, snapshot?.id.endOffset ?? 0),
  };
}

/**
 * Returns the end offset up to which `copy` matches `selected`. In Raft, two logs match up to any
 * record with the same offset and epoch. Records before the selected snapshot are assumed to match,
 * unless an earlier restore left them out.
 */
function sharedEndOffset(
  copy: MetadataCopy,
  selected: MetadataCopy,
  { epochAt, view }: ReplayedCopy,
): number {
  const restoredEnd = sourceEndBefore(view.logGaps(), copy.end);
  if (restoredEnd !== null) return Math.min(restoredEnd.endOffset, copy.end.endOffset);
  const startOffset = selected.snapshot?.id.endOffset ?? 0;
  const isShared = (offset: number, epoch: number): boolean =>
    offset < startOffset || (offset < selected.end.endOffset && epochAt(offset) === epoch);
  const { end, snapshot } = copy;
  if (isShared(end.endOffset - 1, end.epoch)) return end.endOffset;
  if (snapshot !== null && !isShared(snapshot.id.endOffset - 1, snapshot.id.epoch)) {
    const isContinuation = snapshot.id.epoch === selected.end.epoch;
    return isContinuation ? selected.end.endOffset : startOffset;
  }
  for (const { baseOffset, lastOffset, leaderEpoch } of copy.batches())
    if (!isShared(lastOffset, leaderEpoch)) return baseOffset;
  return end.endOffset;
}

function keptLines(selected: MetadataCopy, comparisons: readonly Comparison[]): string[] {
  const { endOffset } = selected.end;
  const committed = Math.max(
    ...comparisons.map((one) => Math.min(one.committedEndOffset, one.sharedEndOffset)),
  );
  if (committed >= endOffset) return [`Kept: offsets 0 to ${endOffset - 1}, all committed.`];
  return [
    `Kept: offsets 0 to ${endOffset - 1}.`,
    `Kept, but not known to be committed: ${rangeText(selected, committed, endOffset)}. The recovery commits them, also if a client got an error.`,
  ];
}

function droppedLines({ copy, name, sharedEndOffset, committedEndOffset }: Comparison): string[] {
  const middle = Math.max(sharedEndOffset, committedEndOffset);
  const ranges = [
    ["Lost, although committed", sharedEndOffset, middle],
    ["Discarded, and not known to be committed", middle, copy.end.endOffset],
  ] as const;
  return ranges
    .filter(([, from, to]) => from < to)
    .map(([label, from, to]) => `${label}, of ${name}: ${rangeText(copy, from, to)}.`);
}

function unreadLine(
  { end }: MetadataCopy,
  replayed: ReplayedCopy,
  copies: readonly MetadataCopy[],
  hasLoss: boolean,
): string {
  const { voterCount, readCount, unreadBrokerIds } = coverageOf(replayed, copies);
  const read = `${readCount} of ${voterCount} voters were read.`;
  if (2 * readCount > voterCount)
    return `Lost: no ${hasLoss ? "other " : ""}committed change. ${read} If they can start at their addresses, they need no recovery.`;
  const time = new Date(replayed.timestampMs).toISOString();
  const brokers =
    unreadBrokerIds.length === 0
      ? `No broker has ${hasLoss ? "another" : "such a change"}.`
      : `No metadata log of brokers ${listed(unreadBrokerIds)} was read. A broker whose log has such a change would get no metadata.`;
  return `Lost: any change that was committed from offset ${end.endOffset} on, after ${time}. ${read} ${brokers}`;
}

/** For example "offsets 7 to 9 (topic 1, partition 2; new topics orders)". */
function rangeText(copy: MetadataCopy, fromOffset: number, endOffset: number): string {
  const counts = new Map<string, number>();
  const topics: string[] = [];
  for (const batch of copy.batches()) {
    if (batch.lastOffset < fromOffset || batch.baseOffset >= endOffset) continue;
    for (const { type, name } of changesIn(batch)) {
      counts.set(type, (counts.get(type) ?? 0) + 1);
      if (name !== null) topics.push(name);
    }
  }
  const parts = [
    fromOffset < (copy.snapshot?.id.endOffset ?? 0) ? "partly in a snapshot" : "",
    Array.from(counts, ([type, count]) => `${type} ${count}`).join(", "),
    topics.length > 0 ? `new topics ${listed(topics)}` : "",
  ].filter((part) => part !== "");
  return `offsets ${fromOffset} to ${endOffset - 1} (${parts.join("; ") || "no change of metadata"})`;
}

function changesIn(batch: Batch): { readonly type: string; readonly name: string | null }[] {
  if (batch.control) return votersIn(batch) === null ? [] : [{ type: "voters", name: null }];
  return readRecords(batch)
    .map(({ value }) => decodeRecord(value))
    .filter(({ type }) => !BOOKKEEPING.test(type))
    .map(({ type, data }) => ({ type, name: type === "topic" ? data.name : null }));
}
