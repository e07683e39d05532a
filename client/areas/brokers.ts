import type { HeartbeatSocket } from "../calls/heartbeat-socket.ts";
import type { KafkaStopCheck } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { BrokersEndpoints } from "./generated.ts";

/** Brokers that would stop together: either by id, or all of a rack. */
export interface StopQuery {
  readonly brokers?: readonly number[] | undefined;
  readonly rack?: string | undefined;
  /** Accepts the effect on partitions that have too few other replicas. */
  readonly allowUnavoidable?: boolean | undefined;
}

export class BrokersArea extends BrokersEndpoints {
  /** Finds the partitions that would go offline or below min ISR. Reserves nothing. */
  checkStop(
    { brokers, rack, allowUnavoidable }: StopQuery,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaStopCheck>> {
    const query = { broker_ids: brokers?.join(), rack, allow_unavoidable: allowUnavoidable };
    return this.calls.call("checkStop", { query }, options);
  }

  /**
   * For `BrokerSession`: a WebSocket for the heartbeats of one broker, which is not open yet.
   * `signal` ends it.
   */
  heartbeatSocket(brokerId: number, signal: AbortSignal): HeartbeatSocket {
    return this.calls.heartbeatSocket(brokerId, signal);
  }
}
