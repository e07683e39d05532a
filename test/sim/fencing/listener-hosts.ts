/**
 * The part of each host that checks the listeners of brokers. Like a real one, it outlasts the
 * instances of its controller.
 */

import type {
  ListenerHistory,
  ListenerRequest,
} from "../../../src/state/brokers/listener-history.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";

export class ListenerHosts {
  readonly #world: World;
  readonly #histories = new Map<string, ListenerHistory>();
  /**
   * By controller and broker: the first check that no listener has accepted, since the last one
   * that some listener has.
   */
  readonly #firstFailures = new Map<string, ListenerRequest>();

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * Whether a routine check of this controller was the first to find the broker down. That looks
   * like a new firewall rule.
   */
  hasFailedRoutinely(controllerId: number, brokerId: number): boolean {
    return this.#firstFailures.get(`${controllerId}/${brokerId}`)?.isSuspected === false;
  }

  check(instance: ControllerInstance, request: ListenerRequest): void {
    const { brokerId, epoch, addresses, isSuspected } = request;
    const { scheduler, network, brokers } = this.#world;
    const { host } = instance;
    const key = JSON.stringify([host.id, brokerId, epoch, addresses]);
    const history = this.#histories.get(key) ?? new host.build.ListenerHistory();
    this.#histories.set(key, history);
    const broker = brokers.find(({ id }) => id === brokerId);
    scheduler.after(network.delayMs(host.id, brokerId), () => {
      const outcomes = addresses.map(({ port }) => broker?.connectTo(port) ?? "failed");
      const pair = `${host.id}/${brokerId}`;
      if (outcomes.includes("accepted")) this.#firstFailures.delete(pair);
      else if (!this.#firstFailures.has(pair)) this.#firstFailures.set(pair, request);
      const state = history.add(outcomes, isSuspected, scheduler.nowMs);
      scheduler.after(network.delayMs(brokerId, host.id), () =>
        host.deliver(instance, { kind: "listeners-checked", report: { brokerId, epoch, state } }),
      );
    });
  }
}
