/**
 * Two scripts that reserve brokers for maintenance, restart them, and release them. After the
 * faults it checks `maintenance-ends`: a reserved broker loses the leaderships that another one can
 * take, and its maintenance can be ended.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { BrokerMaintenance } from "../../../src/state/model/metadata-view.ts";
import { pick } from "../pick.ts";
import { runUntil } from "../world/recovery-phase.ts";
import type { World } from "../world/world.ts";
import { canLead, newestView } from "./broker-views.ts";

type Change = Extract<ApiRequest, { kind: "change-maintenance" }>["change"];

const RULE = "maintenance-ends";
const CLIENT_ID = 7000;
const PAUSE_MS = 400;
const HOLDERS = ["first script", "second script"];
/** Includes the return of a broker after a lost session. */
const WITHIN_MS = 30_000;

export class BrokerMaintainer {
  readonly #world: World;
  readonly #prng: Prng;
  #openCalls = 0;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    if (this.#world.plan.hasMaintenance !== true) return;
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS), () => {
      if (this.#world.isHealed) return;
      this.#act();
      this.start();
    });
  }

  /** Reserves one more broker, checks all that are reserved, and releases them. */
  finish(): void {
    const world = this.#world;
    if (world.plan.hasMaintenance !== true) return;
    const stateOf = (id: number) => this.#maintenanceOf(id)?.state;
    const ids = world.brokers.map(({ id }) => id);
    const reservation = { brokerId: pick(this.#prng, ids), holder: pick(this.#prng, HOLDERS) };
    this.#send({ what: "enable", ...reservation, allowsUnavoidable: true, isForced: true });
    runUntil(world, WITHIN_MS, () => this.#openCalls === 0, RULE);
    // The brokers may lack the last change.
    const { committedEndOffset } = world;
    runUntil(world, WITHIN_MS, () => newestView(world).offset + 1 >= committedEndOffset, RULE);
    runUntil(world, WITHIN_MS, () => ids.every((id) => stateOf(id) !== "draining"), RULE);
    const avoidable = this.#avoidableLeadership();
    if (avoidable !== null) world.stop(RULE, avoidable);
    for (const brokerId of ids) this.#release(brokerId);
    const haveEnded = () => this.#openCalls === 0 && ids.every((id) => stateOf(id) === undefined);
    runUntil(world, WITHIN_MS, haveEnded, RULE);
  }

  #act(): void {
    const prng = this.#prng;
    const broker = pick(prng, this.#world.brokers);
    const brokerId = broker.id;
    const state = this.#maintenanceOf(brokerId)?.state;
    const holder = pick(prng, HOLDERS);
    const isForced = prng.below(3) === 0;
    if (state !== undefined) this.#world.coverage.count(`maintenance: ${state}`);
    if (state === undefined || prng.below(5) === 0)
      this.#send({ what: "enable", brokerId, holder, allowsUnavoidable: true, isForced });
    else if (state === "drained" && prng.below(2) === 0)
      this.#world.faults.inject({ kind: "broker-shutdown", broker: brokerId, downMs: 300 });
    else this.#send({ what: "disable", brokerId, holder: pick(prng, [holder, null]), isForced });
  }

  /**
   * Describes a partition that a drained broker leads although another one could; null if there is
   * none.
   */
  #avoidableLeadership(): string | null {
    const view = newestView(this.#world);
    for (const { id } of this.#world.brokers) {
      if (this.#maintenanceOf(id)?.state !== "drained") continue;
      for (const { topicId, partitionIndex, partition } of view.partitionsOfBroker(id)) {
        const other = partition.isr.find(
          (one) => canLead(view, partition, one) && view.broker(one)?.maintenance === undefined,
        );
        if (partition.leader !== id || other === undefined) continue;
        return `drained broker ${id} leads ${topicId}-${partitionIndex}, and ${other} could`;
      }
    }
    return null;
  }

  /** With force, because a replica in a failed directory never rejoins its ISR. */
  #release(brokerId: number): void {
    this.#send({ what: "disable", brokerId, holder: null, isForced: true }, () => {
      this.#openCalls += 1;
      this.#world.scheduler.after(PAUSE_MS, () => {
        this.#openCalls -= 1;
        this.#release(brokerId);
      });
    });
  }

  #maintenanceOf(brokerId: number): BrokerMaintenance | undefined {
    return newestView(this.#world).broker(brokerId)?.maintenance;
  }

  #send(change: Change, onFailure?: () => void): void {
    const { gateway, leader, trace, coverage } = this.#world;
    const request = { kind: "change-maintenance", sender: null, change } as const;
    this.#openCalls += 1;
    gateway.call(CLIENT_ID, leader?.id ?? 1, request, (reply) => {
      this.#openCalls -= 1;
      trace.log("maintenance", () => `${JSON.stringify(change)}: ${reply?.kind ?? "unknown"}`);
      if (reply?.kind === "maintenance-changed") coverage.count(`maintenance: ${change.what}`);
      else onFailure?.();
    });
  }
}
