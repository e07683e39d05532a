/** The part of each host that checks the listeners of brokers. Like a real one, it outlasts the instances of its controller. */

import type {
  ListenerHistory,
  ListenerRequest,
} from "../../../src/state/brokers/listener-history.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";

export class ListenerHosts {
  readonly #world: World;
  readonly #histories = new Map<string, ListenerHistory>();

  constructor(world: World) {
    this.#world = world;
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
      const state = history.add(outcomes, isSuspected, scheduler.nowMs);
      scheduler.after(network.delayMs(brokerId, host.id), () =>
        host.deliver(instance, { kind: "listeners-checked", report: { brokerId, epoch, state } }),
      );
    });
  }
}
