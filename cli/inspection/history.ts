// `quorate why` explains how a partition got its leader, or how the quorum got its voters. `quorate
// diff` shows how the metadata differs between two points in time.

import { verdictOf } from "../../client/http/verdict.ts";
import type {
  HistoryEntry,
  KafkaBroker,
  MetadataItem,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { isUnrecorded, requestReason } from "../../client/sentences/causes.ts";
import { changeLine, NOT_COMPARED } from "../../client/sentences/changes.ts";
import {
  explainChoice,
  explainHistory,
  explainLeader,
  type HistoryStep,
  nextStepsOf,
} from "../../client/sentences/history.ts";
import { joiningNodes, voterSetText } from "../../client/sentences/voters.ts";
import { counted, idList, idSet } from "../../client/sentences/words.ts";
import { printable, tableLines } from "../../host/output/table.ts";
import { logJson } from "../../src/base/log-json.ts";
import { type Moment, notRetainedText, resolveMoment, timeText } from "../command/moment.ts";
import { isJson, note, type Output } from "../command/output.ts";

export interface WhyOptions {
  readonly at?: Moment | undefined;
  /** The number of changes to print. */
  readonly limit: number;
}

const OLDER_CHANGES = "There are older changes. Use --limit to show more.";
const BACKWARDS =
  "The first moment is later than the second, so this diff runs backwards: what was created is shown as removed.";
const NO_CAUSES = "Apache Kafka records no causes, so each reason is inferred from the changes.";

/** The state of a partition, the reason for its leader, and its changes, newest first. */
export async function explainPartition(
  client: QuorateClient,
  topic: string,
  index: number,
  { at, limit }: WhyOptions,
): Promise<Output> {
  const { offset: atOffset, text: asOf, notes } = await resolveMoment(client, at ?? {});
  const { value: partition } = await client.partitions.get(topic, index, { atOffset });
  const entries: HistoryEntry[] = [];
  let oldestOffset = 0;
  let hasLeaderChange = false;
  for await (const { value } of client.history.ofPartition(topic, index, { atOffset }).pages()) {
    entries.push(...value.data);
    oldestOffset = value.oldest_offset;
    hasLeaderChange ||= explainLeader(value.data).step !== null;
    if (entries.length > limit && hasLeaderChange) break;
  }
  const { leader_id: leader, replica_ids: replicas, isr, leader_epoch: epoch } = partition;
  const rows = explainHistory(entries.slice(0, limit)).flatMap(stepRows);
  const lines = [
    ...(at === undefined ? [] : [`As of ${asOf}`]),
    `${topic}/${index}: leader ${leader < 0 ? "none" : leader}; replicas ${idList(replicas)}; ISR ${idList(isr)}; leader epoch ${epoch}`,
    explainLeader(entries).text,
    ...[explainChoice(entries) ?? []].flat(),
    ...nextStepsOf(partition, await visibleBrokers(client, atOffset)),
    ...(entries.some(({ batch }) => isUnrecorded(batch?.cause)) ? [NO_CAUSES] : []),
    ...(rows.length === 0 ? [] : ["", ...tableLines(["OFFSET", "TIME", "CHANGE"], rows)]),
  ];
  const isComplete = entries.at(-1)?.changes.some(({ change }) => change === "ADDED") ?? false;
  const reason = explainLeader(entries).text;
  const output = { value: { partition, reason, changes: entries.slice(0, limit) }, lines, notes };
  if (entries.length > limit) return endingWith(OLDER_CHANGES, output);
  return isComplete ? output : endingWith(await notRetainedText(client, oldestOffset), output);
}

/** Adds a last line about what is left out. `--json` prints no lines, so it gets a note instead. */
function endingWith(text: string, output: Output): Output {
  return isJson()
    ? { ...output, notes: [...(output.notes ?? []), text] }
    : { ...output, lines: [...output.lines, text] };
}

async function visibleBrokers(
  client: QuorateClient,
  atOffset: number,
): Promise<KafkaBroker[] | undefined> {
  try {
    return await client.brokers.list({ atOffset }).all();
  } catch (error) {
    // The list of brokers needs a permission that the rest of the explanation does not.
    if (verdictOf(error) === 403) return undefined;
    throw error;
  }
}

function stepRows({
  offset,
  timestampMs,
  text,
  reasons,
}: Pick<HistoryStep, "offset" | "timestampMs" | "text" | "reasons">): (string | number)[][] {
  return [
    [offset, timestampMs === null ? "-" : timeText(timestampMs), text],
    ...reasons.map((reason) => ["", "", `  because ${reason.text} (${reason.basis})`]),
  ];
}

/** The voters, the nodes that are about to join, and the changes of the voters, newest first. */
export async function explainVoters(
  client: QuorateClient,
  { at, limit }: WhyOptions,
): Promise<Output> {
  const moment = at && (await resolveMoment(client, at));
  const atOffset = moment?.offset;
  const notes = moment?.notes ?? [];
  const sets = [];
  let logStartOffset = 0;
  for await (const { value } of client.quorum.listVoterSets({ atOffset }).pages()) {
    sets.push(...value.data);
    logStartOffset = value.log_start_offset;
    if (sets.length > limit) break;
  }
  const [newest] = sets;
  const value = sets.slice(0, limit);
  const notRetained = () => notRetainedText(client, logStartOffset - 1);
  if (newest === undefined && atOffset !== undefined && atOffset < logStartOffset - 1)
    return endingWith(await notRetained(), { value, lines: [], notes });
  const changes = sets.filter(({ offset }) => offset >= logStartOffset);
  const rows = changes
    .slice(0, limit)
    .flatMap(({ offset, timestamp_ms, voter_ids, change, cause }) => {
      const text = requestReason(cause);
      const reasons = text === null ? [] : [{ text, basis: "recorded" as const }];
      return stepRows({
        offset,
        timestampMs: timestamp_ms,
        text: voterSetText(voter_ids, change),
        reasons,
      });
    });
  const lines = [
    ...(moment === undefined ? [] : [`As of ${moment.text}`]),
    newest === undefined
      ? "This quorum is static: its voters are set in controller.quorum.voters, so the log has no history of them."
      : `Voters: ${idSet(newest.voter_ids)}.`,
    ...(at === undefined ? await joiningLines(client) : []),
    ...(rows.length === 0 ? [] : ["", ...tableLines(["OFFSET", "TIME", "CHANGE"], rows)]),
  ];
  const output = { value, lines, notes };
  if (changes.length > limit) return endingWith(OLDER_CHANGES, output);
  return changes.length < sets.length ? endingWith(await notRetained(), output) : output;
}

async function joiningLines(client: QuorateClient): Promise<string[]> {
  const [{ value: quorum }, brokers, controllers] = await Promise.all([
    client.quorum.get(),
    client.brokers.list().all(),
    client.controllers.list().all(),
  ]);
  const brokerIds = brokers.map(({ broker_id: id }) => id);
  const controllerIds = controllers.map(({ controller_id: id }) => id);
  return joiningNodes(quorum, { brokerIds, controllerIds }).map(({ text }) => text);
}

interface DiffCommand {
  readonly type?: readonly string[] | undefined;
  readonly json?: boolean | undefined;
}

/**
 * One line for each item that differs, between a heading and the totals. With `json` only the
 * items.
 */
export async function* diffLines(
  client: QuorateClient,
  fromMoment: Moment,
  toMoment: Moment,
  { type, json = false }: DiffCommand,
): AsyncGenerator<string, void, undefined> {
  const from = await resolveMoment(client, fromMoment);
  const to = await resolveMoment(client, toMoment);
  if (!json) yield `From ${from.text} to ${to.text}`;
  const totals = { ADDED: 0, REMOVED: 0, CHANGED: 0 };
  // The gateway refuses unknown types, and lists the valid ones.
  const types = type?.map((name) => name.toUpperCase() as MetadataItem["type"]);
  for await (const change of client.history.diff(from.offset, to.offset, { types })) {
    totals[change.change] += 1;
    yield json ? logJson(change) : printable(changeLine(change));
  }
  const records = counted(Math.abs(to.offset - from.offset), "record");
  const filter = types === undefined ? "" : ` (only ${types.join(", ")})`;
  if (!json)
    yield `${records}: ${totals.ADDED} added, ${totals.REMOVED} removed, ${totals.CHANGED} changed${filter}`;
  for (const text of new Set([...from.notes, ...to.notes])) note(text);
  if (from.offset > to.offset) note(BACKWARDS);
  const isEmpty = Object.values(totals).every((total) => total === 0);
  if (isEmpty && from.offset !== to.offset)
    note(`${NOT_COMPARED} See \`quorate log --from ${Math.min(from.offset, to.offset) + 1}\`.`);
}
