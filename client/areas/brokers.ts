/** The hand-written part of `client.brokers`. */

import type { HeartbeatSocket } from "../calls/heartbeat-socket.ts";
import type { KafkaStopCheck } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { BrokersEndpoints } from "./generated.ts";

/** The brokers that you want to stop together. Give either their IDs or their rack. */
export interface StopQuery {
  readonly brokers?: readonly number[] | undefined;
  readonly rack?: string | undefined;
  /** Accepts the effect on partitions that have too few other replicas. */
  readonly allowUnavoidable?: boolean | undefined;
}

export class BrokersArea extends BrokersEndpoints {
  /**
   * Finds the partitions that would go offline or fall below min ISR if these brokers stopped. This
   * is only a check, and does not reserve the brokers.
   *
   * @throws {QuorateError} 404 if a broker is not registered, or if the rack has no broker.
   */
  checkStop(
    { brokers, rack, allowUnavoidable }: StopQuery,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaStopCheck>> {
    const query = { broker_ids: brokers?.join(), rack, allow_unavoidable: allowUnavoidable };
    return this.calls.call("checkStop", { query }, options);
  }

  /**
   * Creates the WebSocket that `BrokerSession` uses for a broker's heartbeats, without opening it
   * yet. Aborting `signal` closes it for good.
   */
  heartbeatSocket(brokerId: number, signal: AbortSignal): HeartbeatSocket {
    return this.calls.heartbeatSocket(brokerId, signal);
  }
}
