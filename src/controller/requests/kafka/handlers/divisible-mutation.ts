/**
 * Handles very large AlterPartition and AssignReplicasToDirs requests. These need not be atomic, so
 * we decode, decide and append them in parts, and merge the responses.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { MalformedError } from "../../../../base/malformed-error.ts";
import type { Uuid } from "../../../../base/uuid.ts";
import { WorkCost } from "../../../../base/work-budget.ts";
import type { RequestOf } from "../../../../protocol/apis.ts";
import type { NewRecord } from "../../../../protocol/metadata-record.ts";
import type { DivisibleApi } from "../../../../protocol/request-frame.ts";
import { type Decision, responseOnly } from "../../../../state/model/decision.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { DecisionScope } from "../../../active/decision-scope.ts";
import { type Handler, inParts, nodeMutation, type RequestContext } from "./handler.ts";

/** Entries of a response that belong to one directory or topic. */
interface Group {
  readonly id?: Uuid;
  readonly topicId?: Uuid;
  readonly topics?: Group[];
  readonly partitions?: object[];
}

/** Limits the merged response, which stays in memory until the last part. No broker comes close. */
const MAX_ENTRIES = 1_000_000;

type PartResponse = { readonly errorCode?: number | undefined };

/**
 * Like `nodeMutation`, but decides each part on the state that the previous part has left. Other
 * changes may run in between. We respond when the last part is committed. `groupsName` is the
 * response field whose entries are merged.
 */
export function divisibleMutation<N extends DivisibleApi>(
  groupsName: "topics" | "directories",
  decide: (
    view: MetadataView,
    request: RequestOf<N>,
    context: RequestContext,
    scope: DecisionScope,
  ) => Decision<PartResponse>,
): Handler<N> {
  return nodeMutation<N>((view, request, context, scope) => {
    const { moreParts } = context;
    if (moreParts === undefined) return decide(view, request, context, scope);
    return inParts(scope, context, decidingParts(moreParts));

    function* decidingParts(
      parts: Iterator<object>,
    ): Generator<readonly NewRecord[], Decision<object>, undefined> {
      const groups: Group[] = [];
      let entries = 0;
      for (let part: object | null = request; part !== null; part = nextPart(parts)) {
        if (part instanceof MalformedError || entries > MAX_ENTRIES) {
          return responseOnly({ errorCode: ErrorCode.INVALID_REQUEST });
        }
        scope.budget.spend(WorkCost.REQUEST_PART);
        const newest = scope.metadata.view();
        const { records, response } = decide(newest, part as RequestOf<N>, context, scope);
        if (response.errorCode) return responseOnly(response);
        const answered = (response as Record<string, Group[] | undefined>)[groupsName] ?? [];
        entries += entryCount(answered);
        appendGroups(groups, answered);
        yield records;
      }
      return responseOnly({ [groupsName]: groups });
    }
  });
}

function entryCount(groups: readonly Group[] = []): number {
  let count = groups.length;
  for (const { topics, partitions } of groups)
    count += entryCount(topics) + (partitions?.length ?? 0);
  return count;
}

/** Decodes the next part. Returns a MalformedError if that fails, and null after the last part. */
function nextPart(parts: Iterator<object>): object | null {
  try {
    const { done, value } = parts.next();
    return done === true ? null : value;
  } catch (error) {
    if (error instanceof MalformedError) return error;
    throw error;
  }
}

/** Appends the groups of a part. Its first group may continue the last one of the previous part. */
function appendGroups(groups: Group[], added: readonly Group[]): void {
  const last = groups.at(-1);
  const [first, ...others] = added;
  if (first === undefined) return;
  if (last === undefined || last.id !== first.id || last.topicId !== first.topicId) {
    groups.push(first);
  } else {
    appendGroups(last.topics ?? [], first.topics ?? []);
    last.partitions?.push(...(first.partitions ?? []));
  }
  groups.push(...others);
}
