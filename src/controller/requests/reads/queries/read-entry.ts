/**
 * Defines how a metadata read is declared: its input, its permission and its handler.
 * `read-table.ts` lists the reads.
 */

import type * as v from "valibot";
import type { Steps } from "../../../../base/steps.ts";
import type { InputOf } from "../../../../limits/call-input.ts";
import type { AuthorizedAction } from "../../../../state/acls/authorizer.ts";
import type {
  BrokerSessions,
  ReadonlyBrokerSessions,
} from "../../../../state/brokers/broker-sessions.ts";
import type { FailureDetector } from "../../../../state/brokers/failure-detector.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { ClusterCounts } from "../../../../state/table/cluster-counts.ts";
import type { QuorumDescription } from "../../../call-data/read-result.ts";
import type { AllowedNames } from "../../authorization/allowed-names.ts";
import { onTopic } from "../../authorization/authorization.ts";
import type { Caller } from "../../authorization/caller.ts";
import type { MinIsrGauge } from "./min-isr-gauge.ts";
import type { PlanCache } from "./plan-cache.ts";
import type { TopicVisibility } from "./visible-topics.ts";

export interface ReadContext {
  readonly clusterId: string;
  readonly leaderId: number;
  /** The finalized kraft.version, which the log holds as a control record. */
  readonly kraftVersion: number;
  readonly areAclsServed: boolean;
  readonly nowMs: number;
  /** The time of the quorum, by which tokens expire. */
  readonly timeMs: number;
  /** Lists omit the items that the caller may not see. */
  readonly caller: Caller;
  readonly allowedNames: AllowedNames;
  readonly plans: PlanCache;
  readonly minIsrGauge: Pick<MinIsrGauge, "surveying">;
  /** Undefined unless this controller is active. */
  readonly sessions:
    | (ReadonlyBrokerSessions &
        Pick<BrokerSessions, "isOverdue" | "isStuck" | "maxHeartbeatAgeMs" | "metadataOffset">)
    | undefined;
  readonly detector?: Pick<FailureDetector, "canCheck" | "isHeld" | "slowIntervalMs"> | undefined;
  /** The brokers with metadata from a lost history; none unless this controller is active. */
  aheadIds(): number[];
  quorum(): QuorumDescription;
  /** The counts at the offset of the read; null when they have to be counted. */
  counts(): ClusterCounts | null;
}

/**
 * Null if no permission is required, for example because the result omits what the caller may not
 * see.
 */
export type RequiredAction<Input> = (input: Input, caller: Caller) => AuthorizedAction | null;

export interface ReadEntry<Fields extends v.ObjectEntries, Result, Context = ReadContext> {
  /** The fields of the read besides `what`. */
  readonly input: Fields;
  readonly permission: RequiredAction<InputOf<Fields>>;
  /**
   * The topic whose existence the result reveals. The caller must be allowed to describe it, too.
   */
  revealedTopic?(read: InputOf<Fields>): string | null;
  /**
   * Lets the gateway combine several of these reads in one call. The result is measured as JSON, so
   * it must not contain bytes or bigints.
   */
  readonly isBatched?: true;
  /** Caches the result. It must depend only on the committed state and the caller's permissions. */
  readonly isCached?: true;
  /**
   * Returns the result without `what`, or its steps. Throws an InvalidPositionError for an invalid
   * position of a page.
   */
  run(view: MetadataView, read: InputOf<Fields>, context: Context): Result;
}

/** Declares a read. The types of its input and of its result follow from `input` and `run`. */
export function metadataRead<
  Fields extends v.ObjectEntries,
  Result extends object,
  Context = ReadContext,
>(entry: ReadEntry<Fields, Result, Context>): ReadEntry<Fields, Result, Context> {
  return entry;
}

/**
 * Finds the topics on which the caller has a permission. Logs no denials, because the caller did
 * not ask for those topics by name.
 */
export function* topicVisibility(
  { caller, allowedNames }: ReadContext,
  operation: number,
): Steps<TopicVisibility> {
  return {
    ranges: yield* allowedNames.of(caller, operation),
    isVisible: (topicName) => caller.authorize(onTopic(operation, topicName), { quiet: true }),
  };
}
