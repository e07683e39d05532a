/** Plans and operations that move many replicas. A cluster runs one operation at a time. */

import type { Listing } from "../calls/listing.ts";
import type {
  KafkaOperation,
  KafkaReassignmentPlan,
  StartOperationRequest,
} from "../generated/types.ts";
import { type ApiResponse, mapValue } from "../http/api-response.ts";
import type { ListOptions, ReadOptions, WriteOptions } from "../http/call-options.ts";
import { OperationsEndpoints } from "./generated.ts";

interface Destinations {
  readonly to_broker_ids?: readonly number[] | undefined;
}

/** Limits a plan to some topics, and to the brokers that may get new replicas. */
interface Scope extends Destinations {
  readonly topics?: readonly string[] | undefined;
  readonly exclude_topics?: readonly string[] | undefined;
}

export type PlanGoal =
  | ({ readonly goal: "decommission"; readonly broker_ids: readonly number[] } & Scope)
  | ({ readonly goal: "rebalance" | "repair" } & Scope)
  | ({
      readonly goal: "replication-factor";
      readonly topic_name: string;
      readonly replication_factor: number;
    } & Destinations);

/** A large plan takes seconds, and may wait for other plans. */
const PLAN_WAIT_MS = 60_000;
const UUID_BYTES = 16;

export class OperationsArea extends OperationsEndpoints {
  /** The moves that reach a goal. Each page also has the summary of the plan. Changes nothing. */
  plan(goal: PlanGoal, options: ListOptions = {}): Listing<KafkaReassignmentPlan> {
    const query = Object.fromEntries(
      Object.entries(goal).map(([name, value]) => [
        name,
        Array.isArray(value) ? value.join() : value,
      ]),
    );
    return this.calls.list("getReassignmentPlan", { query, waitMs: PLAN_WAIT_MS }, options);
  }

  /**
   * The active controller plans and executes the moves. Fails with status 400 during another
   * operation, unless both are decommissions.
   */
  start(
    request: StartOperationRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaOperation>> {
    return this.calls.call("startOperation", { body: request }, options);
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
export function randomUuid(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(UUID_BYTES));
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
