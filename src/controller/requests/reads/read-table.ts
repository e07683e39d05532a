/**
 * Lists every metadata read that the gateway can make. The types, the validation and the dispatch
 * are all derived from this table.
 */

import type * as v from "valibot";
import { isSteps, type Steps } from "../../../base/steps.ts";
import { type InputOf, inputOfAny } from "../../../limits/call-input.ts";
import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { ApiRefusal } from "../../call-data/api-refusal.ts";
import { onTopic } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import type { Past } from "./queries/history/past.ts";
import { diffReads } from "./queries/history/read-diff.ts";
import { historyReads } from "./queries/history/read-history.ts";
import { quorumHistoryReads } from "./queries/history/read-quorum-history.ts";
import { timelineReads } from "./queries/history/read-timeline.ts";
import { accessTokenReads } from "./queries/read-access-tokens.ts";
import { configReads } from "./queries/read-configs.ts";
import { countReads } from "./queries/read-counts.ts";
import type { ReadContext, ReadEntry } from "./queries/read-entry.ts";
import { listReads } from "./queries/read-lists.ts";
import { clusterReads } from "./queries/read-metadata.ts";
import { operationReads } from "./queries/read-operations.ts";
import { permissionDenial } from "./queries/read-permissions.ts";
import { policyReads } from "./queries/read-policies.ts";
import { surveyReads } from "./queries/read-surveys.ts";
import { type ImageContext, imageReads } from "./queries/watch/read-image-lines.ts";

const READS = {
  ...clusterReads,
  ...countReads,
  ...surveyReads,
  ...listReads,
  ...configReads,
  ...imageReads,
  ...operationReads,
  ...accessTokenReads,
  ...policyReads,
  ...historyReads,
  ...diffReads,
  ...timelineReads,
  ...quorumHistoryReads,
};

type Reads = typeof READS;
type Completed<T> = T extends Generator<unknown, infer Result, never> ? Result : T;

export type MetadataRead = {
  [W in keyof Reads]: { readonly what: W } & InputOf<Reads[W]["input"]>;
}[keyof Reads];
export type ReadOf<W extends MetadataRead["what"]> = Extract<MetadataRead, { what: W }>;

/** Reads that pass over many partitions, in parts at one offset. */
export type SurveyRead = Extract<MetadataRead, { readonly from: string | null }>;

/** The result of a `MetadataRead`, which has the same `what`. */
export type ReadResult = {
  [W in keyof Reads]: { readonly what: W } & Readonly<Completed<ReturnType<Reads[W]["run"]>>>;
}[keyof Reads];

export const METADATA_READ = inputOfAny<MetadataRead>("what", READS);

type FullContext = ReadContext & ImageContext & { past(): Past };

export function readEntryOf({ what }: MetadataRead) {
  return READS[what] as unknown as ReadEntry<v.ObjectEntries, object | Steps<object>, FullContext>;
}

/** Null for an authorized caller. The denial does not reveal whether the resource exists. */
export function readDenial(read: MetadataRead, caller: Caller): ApiRefusal | null {
  const { permission, revealedTopic } = readEntryOf(read);
  const denial = permissionDenial(permission(read, caller), caller);
  const topic = revealedTopic?.(read) ?? null;
  if (denial !== null || topic === null) return denial;
  return permissionDenial(onTopic(AclOperation.DESCRIBE, topic), caller);
}

/**
 * Runs a read. Throws an InvalidPositionError for a bad page position, and an UnreadableOffsetError
 * for an offset that cannot be read.
 */
export function* readMetadata(
  read: MetadataRead,
  view: MetadataView,
  context: FullContext,
): Steps<ReadResult> {
  const result = readEntryOf(read).run(view, read, context);
  return { what: read.what, ...(isSteps(result) ? yield* result : result) } as ReadResult;
}
