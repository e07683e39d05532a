/** The brokers, the links between them, and the writers of their messages. */

import { abortable } from "../../../../client/http/abort-timer.ts";
import { BrokerResponses } from "../checks/broker-responses.ts";
import { Leaders } from "../checks/leaders.ts";
import { BROKER_IDS } from "../plan.ts";
import { sleep } from "../platform/clock.ts";
import type { HttpWorld } from "../world.ts";
import { Broker, PARTITION_IDS, TOPIC } from "./broker.ts";
import { GuideBroker } from "./guide-broker.ts";

const WRITE_INTERVAL_MS = 700;
const HOP_MS = 20;

export class Fleet {
  readonly brokers: readonly Broker[];
  readonly guideBroker: GuideBroker;
  readonly leaders: Leaders;
  readonly responses: BrokerResponses;
  readonly #world: HttpWorld;
  /** The brokers that are not in sync since a crash, and whether they have lost messages. */
  readonly #crashed = new Map<Broker, boolean>();
  #written = 0;

  constructor(world: HttpWorld) {
    this.#world = world;
    this.leaders = new Leaders(world, () =>
      this.brokers.flatMap((one) => [...one.partitions.values()]),
    );
    this.responses = new BrokerResponses(world);
    const checks = { leaders: this.leaders, responses: this.responses };
    this.brokers = BROKER_IDS.map((id) => new Broker(world, id, checks));
    this.guideBroker = new GuideBroker(world);
  }

  broker(id: number): Broker {
    return this.brokers.find((one) => one.id === id)!;
  }

  isInSync({ id, state }: Broker): boolean {
    const { view } = this.#world.committed;
    const topicId = view.topicByName(TOPIC)?.topicId ?? "";
    const isMember = (index: number) => view.partition(topicId, index)?.isr.includes(id);
    return state === "serving" && PARTITION_IDS.every(isMember);
  }

  /**
   * With min.insync.replicas=2, Kafka's protocol survives the lost messages of one broker, unless
   * another one shuts down uncleanly too (KIP-966). A crash beyond that promise is left out.
   */
  crash(broker: Broker, { losesPower }: { readonly losesPower: boolean }): void {
    for (const one of this.#crashed.keys()) if (this.isInSync(one)) this.#crashed.delete(one);
    if ([...this.#crashed].some(([one, hasLost]) => one !== broker && (hasLost || losesPower)))
      return;
    this.#crashed.set(broker, losesPower || this.#crashed.get(broker) === true);
    this.#world.log(`${broker.name} ${losesPower ? "loses power" : "crashes"}`);
    if (losesPower) broker.losePower();
    else broker.exit();
  }

  /** Writes to each broker that believes to lead, also to a replaced one. */
  async write(): Promise<void> {
    for (; ; await sleep(WRITE_INTERVAL_MS))
      for (const broker of this.brokers)
        this.#world.clock.after(broker, 0, () => this.#writeTo(broker));
  }

  /** The `fetch` of a follower. */
  fetch(url: string, { body, signal }: RequestInit): Promise<unknown> {
    const { clock } = this.#world;
    const request = JSON.parse(String(body));
    const [, leaderId, partitionId] = /:(\d+)\/\w+\/(\d+)/.exec(url)!.map(Number);
    const leader = this.broker(leaderId!);
    const follower = this.broker(request.brokerId);
    const { exits } = follower;
    const { promise, resolve } = Promise.withResolvers();
    const serve = async () => {
      const fetched = await leader.partitions
        .get(partitionId!)
        ?.serveFetch(request)
        .catch(() => undefined);
      const response = { ok: fetched !== undefined, json: () => fetched, text: () => "refused" };
      clock.after(follower, HOP_MS, () => follower.exits === exits && resolve(response));
    };
    if (!follower.isSlow) clock.after(leader, HOP_MS, serve);
    return abortable(promise, signal!);
  }

  #writeTo(broker: Broker): void {
    if (broker.session?.usesSocket) this.#world.coverage.count("heartbeat socket in use");
    for (const [partitionId, partition] of broker.partitions) {
      const { isLeader, leaderEpoch } = partition.replica;
      if (!isLeader) continue;
      partition.removeSlowFollowers();
      const value = String(this.#written++);
      partition.produce(value).then(
        (offset) => this.leaders.onAcknowledged(partitionId, { offset, value, leaderEpoch }),
        () => this.#world.coverage.count("message not acknowledged"),
      );
    }
  }
}
