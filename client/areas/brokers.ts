/** Broker registrations and heartbeats. */

import type { Listing } from "../calls/listing.ts";
import type {
  EnableMaintenanceRequest,
  KafkaBroker,
  KafkaBrokerHeartbeat,
  KafkaBrokerList,
  KafkaBrokerRegistration,
  KafkaBrokerRemoval,
  KafkaBrokerRemovalList,
  KafkaBrokerTask,
  KafkaBrokerTaskList,
  KafkaBrokerUnregistration,
  KafkaPartitionList,
  KafkaReplicaCounts,
  KafkaReplicaList,
  KafkaStopCheck,
  RegisterBrokerRequest,
  SendHeartbeatRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions, ListOptions, ReadOptions, WriteOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export interface BrokerOptions extends ReadOptions {
  /** Whether brokers contain `heartbeat_age_ms`. Not with `atOffset`. */
  readonly includeHeartbeatAge?: boolean | undefined;
}

/** Brokers that would stop together: either by id, or all of a rack. */
export interface StopQuery {
  readonly brokers?: readonly number[] | undefined;
  readonly rack?: string | undefined;
  /** Accepts the effect on partitions that have too few other replicas. */
  readonly allowUnavoidable?: boolean | undefined;
}

export interface DisableMaintenanceOptions extends CallOptions {
  /** The call changes nothing if the maintenance has another holder. */
  readonly holder?: string | undefined;
  /** Ends the maintenance although the broker is not in sync. */
  readonly force?: boolean | undefined;
}

export class BrokersArea extends Area {
  list(options: BrokerOptions = {}): Listing<KafkaBrokerList> {
    const query = { include_heartbeat_age: options.includeHeartbeatAge };
    return this.calls.list("listBrokers", { query }, options);
  }

  get(broker: number, options: BrokerOptions = {}): Promise<ApiResponse<KafkaBroker>> {
    const query = { include_heartbeat_age: options.includeHeartbeatAge };
    return this.calls.call("getBroker", { query, params: { broker_id: broker } }, options);
  }

  /** The partitions with a replica on a broker, in the order of topic ids. */
  listPartitions(broker: number, options: ListOptions = {}): Listing<KafkaPartitionList> {
    return this.calls.list("listBrokerPartitions", { params: { broker_id: broker } }, options);
  }

  /** The replicas on a broker, in the order of topic ids. */
  listReplicas(broker: number, options: ListOptions = {}): Listing<KafkaReplicaList> {
    return this.calls.list("listBrokerReplicas", { params: { broker_id: broker } }, options);
  }

  /** The numbers of replicas and leaderships of all brokers, or of one. The controller reads all their partitions. */
  countReplicas(
    options: ReadOptions & { readonly broker?: number | undefined } = {},
  ): Promise<ApiResponse<KafkaReplicaCounts>> {
    return this.calls.call("getReplicaCounts", { query: { broker_id: options.broker } }, options);
  }

  /** Finds the partitions that would go offline or below min ISR. Reserves nothing. */
  checkStop(
    { brokers, rack, allowUnavoidable }: StopQuery,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaStopCheck>> {
    const query = { broker_ids: brokers?.join(), rack, allow_unavoidable: allowUnavoidable };
    return this.calls.call("checkStop", { query }, options);
  }

  /**
   * Checks and reserves a broker in one decision. It can be stopped when `maintenance.state` is "drained". The error code is 40905
   * while partitions need the broker, or another holder has it.
   */
  enableMaintenance(
    broker: number,
    body: EnableMaintenanceRequest,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaBroker>> {
    return this.calls.call("enableMaintenance", { params: { broker_id: broker }, body }, options);
  }

  /** Returns at once. The maintenance ends when the broker is in sync and has its leaderships again. */
  disableMaintenance(
    broker: number,
    options: DisableMaintenanceOptions = {},
  ): Promise<ApiResponse<KafkaBroker>> {
    const query = { holder: options.holder, force: options.force };
    return this.calls.call("disableMaintenance", { params: { broker_id: broker }, query }, options);
  }

  /** Registers a broker. It is fenced until a heartbeat reports that it has read the log up to its registration. */
  register(
    broker: RegisterBrokerRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaBrokerRegistration>> {
    return this.calls.call("registerBroker", { body: broker }, options);
  }

  /** Send one every 2 s. The controller fences a broker without a heartbeat for 9 s (`broker.session.timeout.ms`). */
  heartbeat(
    broker: number,
    body: SendHeartbeatRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaBrokerHeartbeat>> {
    return this.calls.call("sendHeartbeat", { params: { broker_id: broker }, body }, options);
  }

  /** Starts to move all replicas off a broker. `operations.start` has more options. */
  decommission(
    broker: number,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaBrokerRemoval>> {
    return this.calls.call("decommissionBroker", { params: { broker_id: broker } }, options);
  }

  decommissionMany(
    brokers: readonly number[],
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaBrokerRemovalList>> {
    return this.calls.call("decommissionBrokers", { body: { broker_ids: brokers } }, options);
  }

  /** A task for each broker that the latest operation decommissions. */
  listTasks(options: ReadOptions = {}): Listing<KafkaBrokerTaskList> {
    return this.calls.list("listBrokerTasks", {}, options);
  }

  /** Fails with status 404 unless the latest operation decommissions the broker. */
  getTask(broker: number, options: ReadOptions = {}): Promise<ApiResponse<KafkaBrokerTask>> {
    return this.calls.call("getBrokerTask", { params: { broker_id: broker } }, options);
  }

  /** Lets decommissioned brokers get replicas again. Moves nothing. */
  recommission(brokers: readonly number[], options: CallOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("recommissionBrokers", { body: { broker_ids: brokers } }, options);
  }

  /** Removes the registration of a broker, and moves none of its replicas. */
  unregister(
    broker: number,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaBrokerUnregistration>> {
    return this.calls.call("unregisterBroker", { params: { broker_id: broker } }, options);
  }
}
