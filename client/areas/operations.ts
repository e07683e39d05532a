/** Plans and operations that move many replicas. A cluster runs one operation at a time. */

import type { Listing } from "../calls/listing.ts";
import type {
  KafkaOperation,
  KafkaReassignmentPlan,
  StartOperationRequest,
} from "../generated/types.ts";
import { type ApiResponse, mapValue } from "../http/api-response.ts";
import type { CallOptions, ListOptions, ReadOptions } from "../http/call-options.ts";
import { OperationsEndpoints } from "./generated.ts";

export type PlanGoal =
  | { readonly goal: "decommission"; readonly broker_ids: readonly number[] }
  | { readonly goal: "rebalance" }
  | {
      readonly goal: "replication-factor";
      readonly topic_name: string;
      readonly replication_factor: number;
    };

/** A large plan takes seconds, and may wait for other plans. */
const PLAN_WAIT_MS = 60_000;
const UUID_BYTES = 16;

export class OperationsArea extends OperationsEndpoints {
  /** The moves that reach a goal. Each page also has the summary of the plan. Changes nothing. */
  plan(goal: PlanGoal, options: ListOptions = {}): Listing<KafkaReassignmentPlan> {
    const query =
      goal.goal === "decommission" ? { ...goal, broker_ids: goal.broker_ids.join() } : goal;
    return this.calls.list("getReassignmentPlan", { query, waitMs: PLAN_WAIT_MS }, options);
  }

  /** The active controller plans and executes the moves. Fails with status 400 during another operation, unless both are decommissions. */
  start(
    request: StartOperationRequest,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaOperation>> {
    // With the same id in all attempts, a retry starts no second operation.
    const body = { ...request, operation_id: request.operation_id ?? randomUuid() };
    return this.calls.call("startOperation", { body }, options);
  }

  /** The current operation, or else the last one; null before the first. */
  async current(options: ReadOptions = {}): Promise<ApiResponse<KafkaOperation | null>> {
    return mapValue(
      await this.calls.call("listOperations", {}, options),
      ({ data }) => data[0] ?? null,
    );
  }
}

/** In Kafka's notation, which is base64url. */
function randomUuid(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(UUID_BYTES));
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
