/** The table of the metadata reads of the gateway. Their types, their schema and their dispatch follow from it. */

import type * as v from "valibot";
import { isSteps, type Steps } from "../../base/steps.ts";
import { type InputOf, inputOfAny } from "../../limits/call-input.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { ApiRefusal } from "../api/api-refusal.ts";
import { onTopic } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import type { Past } from "../history/past.ts";
import { diffReads } from "../history/read-diff.ts";
import { historyReads } from "../history/read-history.ts";
import { quorumHistoryReads } from "../history/read-quorum-history.ts";
import { timelineReads } from "../history/read-timeline.ts";
import { accessTokenReads } from "../reads/read-access-tokens.ts";
import { configReads } from "../reads/read-configs.ts";
import { countReads } from "../reads/read-counts.ts";
import type { ReadContext, ReadEntry } from "../reads/read-entry.ts";
import { listReads } from "../reads/read-lists.ts";
import { clusterReads } from "../reads/read-metadata.ts";
import { operationReads } from "../reads/read-operations.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import { policyReads } from "../reads/read-policies.ts";
import { surveyReads } from "../reads/read-surveys.ts";
import { type ImageContext, imageReads } from "../watch/read-image-lines.ts";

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

/** Throws an InvalidPositionError or an UnreadableOffsetError. */
export function* readMetadata(
  read: MetadataRead,
  view: MetadataView,
  context: FullContext,
): Steps<ReadResult> {
  const result = readEntryOf(read).run(view, read, context);
  return { what: read.what, ...(isSteps(result) ? yield* result : result) } as ReadResult;
}
