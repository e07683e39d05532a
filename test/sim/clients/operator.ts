/**
 * Sends the requests of command line tools: describes the quorum over every listener, unregisters
 * brokers, and sends invalid and hostile requests.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { METADATA_TOPIC, randomUuid, ZERO_UUID } from "../../../src/base/uuid.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../../src/protocol/apis.ts";
import { FIRST_BROKER_ID } from "../plan.ts";
import type { World } from "../world/world.ts";
import { callInEnvelope } from "./envelope-call.ts";
import { KafkaLink } from "./kafka-link.ts";
import { LeaderHint } from "./leader-hint.ts";
import { codesOf } from "./response-error-codes.ts";

const PAUSE_MS = 150;
const REQUEST_TIMEOUT_MS = 5000;
const OPERATOR_ID = 2000;
const PARTITION = { partitionIndex: 0 };

export class Operator {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #directory: LeaderHint;
  #link: KafkaLink | null = null;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#directory = new LeaderHint(world.plan.controllers, prng);
  }

  start(): void {
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS * this.#world.pauseFactor), () => {
      if (this.#world.isOver) return;
      // A random controller, not only the leader.
      if (this.#prng.below(3) === 0) this.#directory.failed(this.#directory.current);
      const actions = [
        this.#describeCluster,
        this.#administer,
        this.#ask,
        this.#sendHostileRequest,
      ];
      actions[this.#prng.below(actions.length)]?.call(this);
      this.start();
    });
  }

  /** The first requests of every tool. */
  #describeCluster(): void {
    const version = this.#prng.below(6);
    const software = { clientSoftwareName: "sim", clientSoftwareVersion: "1" };
    const metadata = { topics: [{ topicName: METADATA_TOPIC, partitions: [PARTITION] }] };
    switch (this.#prng.below(4)) {
      case 0:
        this.#call("apiVersions", version < 3 ? {} : software, version);
        return;
      case 1:
        this.#call("describeCluster", { endpointType: 2 });
        return;
      case 2:
        this.#call("describeQuorum", metadata, this.#prng.below(3));
        return;
      default:
        callInEnvelope(this.#open(), {
          api: "describeQuorum",
          body: metadata,
          onEnd: (body) => this.#note("describeQuorum in an envelope", body),
        });
    }
  }

  #administer(): void {
    const { document, plan, isHealed } = this.#world;
    switch (this.#prng.below(4)) {
      case 0:
        // A running broker notices this and registers again.
        if (!isHealed) this.#unregister(FIRST_BROKER_ID + this.#prng.below(plan.brokers + 1));
        return;
      case 1:
        this.#call("controllerRegistration", {
          // Only a controller that is no voter can be unregistered.
          controllerId: plan.seed % 2 === 0 ? 1 : 77,
          incarnationId: randomUuid(this.#prng),
          listeners: [{ name: "CONTROLLER", host: "sim", port: 9, securityProtocol: 0 }],
          features: [],
        });
        return;
      case 2:
        this.#call("fetchSnapshot", {
          clusterId: document.clusterId,
          topics: [
            {
              name: METADATA_TOPIC,
              partitions: [
                { partition: 0, currentLeaderEpoch: 1, snapshotId: { endOffset: 1n, epoch: 1 } },
              ],
            },
          ],
        });
        return;
      default:
        this.#call("brokerHeartbeat", {
          brokerId: FIRST_BROKER_ID,
          brokerEpoch: 1n,
          currentMetadataOffset: 1n,
        });
    }
  }

  /** Topic changes that are refused or have validateOnly set. */
  #ask(): void {
    const name = `never-${this.#prng.below(4)}`;
    const timeoutMs = 3000;
    switch (this.#prng.below(6)) {
      case 0:
        this.#call("createTopics", {
          topics: [{ name, numPartitions: 2, replicationFactor: 1 }],
          validateOnly: true,
          timeoutMs,
        });
        return;
      case 1:
        this.#call("createTopics", {
          topics: [
            { name, numPartitions: 0, replicationFactor: 1 },
            { name: "bad name", numPartitions: 1, replicationFactor: 1 },
            {
              name: `${name}-configured`,
              numPartitions: 1,
              replicationFactor: 1,
              configs: [{ name: "retention.ms", value: "soon" }],
            },
          ],
          timeoutMs,
        });
        return;
      case 2:
        this.#call("createTopics", {
          topics: [
            {
              name,
              numPartitions: -1,
              replicationFactor: -1,
              assignments: [{ partitionIndex: 0, brokerIds: [9999] }],
            },
          ],
          timeoutMs,
        });
        return;
      case 3:
        this.#call("deleteTopics", {
          topics: [{ name: null, topicId: randomUuid(this.#prng) }, { name }, { name }],
          timeoutMs,
        });
        return;
      case 4:
        this.#call("createPartitions", {
          topics: [{ name: "orders", count: 3, assignments: [{ brokerIds: [1] }] }],
          timeoutMs,
          validateOnly: true,
        });
        return;
      default:
        this.#call("assignReplicasToDirs", { brokerId: 9999, brokerEpoch: 1n, directories: [] });
    }
  }

  /** Requests of broken and hostile clients, which must have no effect. */
  #sendHostileRequest(): void {
    const { document } = this.#world;
    const { clusterId } = document;
    const epoch = 1_000_000;
    const topics = [
      {
        topicName: METADATA_TOPIC,
        partitions: [{ ...PARTITION, leaderId: 1, leaderEpoch: epoch }],
      },
    ];
    switch (this.#prng.below(5)) {
      case 0:
        this.#call("beginQuorumEpoch", { clusterId, voterId: 1, topics });
        return;
      case 1:
        this.#call("endQuorumEpoch", { clusterId, topics });
        return;
      case 2:
        this.#call("vote", {
          clusterId,
          voterId: 1,
          topics: [
            {
              topicName: METADATA_TOPIC,
              partitions: [
                {
                  ...PARTITION,
                  replicaEpoch: epoch,
                  replicaId: 2,
                  replicaDirectoryId: document.controllers[0]?.directoryId ?? ZERO_UUID,
                  lastOffsetEpoch: 1,
                  lastOffset: 1_000_000n,
                },
              ],
            },
          ],
        });
        return;
      case 3:
        this.#call("brokerRegistration", {
          brokerId: FIRST_BROKER_ID,
          clusterId: "AnotherClusterAltogether",
          incarnationId: randomUuid(this.#prng),
          rack: null,
        });
        return;
      default:
        this.#open().sendGarbage(this.#prng);
    }
  }

  #open(): KafkaLink {
    const target = this.#directory.current;
    if (this.#link === null || this.#link.isBroken || this.#link.controllerId !== target) {
      this.#link?.close();
      this.#link = new KafkaLink(this.#world, OPERATOR_ID, target);
    }
    return this.#link;
  }

  #unregister(brokerId: number): void {
    const { checker } = this.#world;
    checker.registrationEvent(brokerId, "unregistration-requested");
    this.#call("unregisterBroker", { brokerId }, undefined, ({ errorCode }) => {
      if (errorCode !== ErrorCode.NOT_CONTROLLER)
        checker.registrationEvent(brokerId, "unregistration-answered");
    });
  }

  #call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version?: number,
    onResponse?: (response: ResponseOf<N>) => void,
  ): void {
    const link = this.#open();
    const timeout = this.#world.scheduler.after(REQUEST_TIMEOUT_MS, () => link.close());
    const done = (response: ResponseOf<N> | null): void => {
      this.#world.scheduler.cancel(timeout);
      this.#note(api, response);
      if (response !== null) onResponse?.(response);
    };
    link.call(api, body, done, version);
  }

  /** Counts all error codes in a response. */
  #note(api: string, response: object | null): void {
    if (response === null) return;
    for (const code of codesOf(response)) this.#world.countResponse(api, code);
  }
}
