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
  /**
   * Lists the moves that would reach a goal, without changing anything. Each page also contains a
   * summary of the whole plan.
   *
   * @throws {QuorateError} 40002 if the brokers cannot reach the goal, 404 if a broker is not
   * registered, or 40403 if the topic does not exist.
   */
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
   * Starts an operation, whose moves the active controller then plans and executes. Starting a
   * decommission during another decommission extends the running operation.
   *
   * @throws {QuorateError} 40002 if another operation is in progress, the goal cannot be reached, a
   * risk is not accepted, a policy refuses it, or the quorum has Apache voters. 404 if a broker is
   * not registered, or 40403 if a topic or partition does not exist.
   */
  start(
    request: StartOperationRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaOperation>> {
    return this.calls.call("startOperation", { body: request }, options);
  }

  /** Returns the current or most recent operation, or null if there has never been one. */
  async current(options: ReadOptions = {}): Promise<ApiResponse<KafkaOperation | null>> {
    return mapValue(
      await this.calls.call("listOperations", {}, options),
      ({ data }) => data[0] ?? null,
    );
  }
}

/** Returns a random UUID in Kafka's notation, which is base64url. */
export function randomUuid(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(UUID_BYTES));
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
