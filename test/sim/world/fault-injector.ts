/** Injects scheduled faults, and counts those that had an effect. */

import { isDamage } from "../damage/damage-plan.ts";
import type { Fault, Target } from "../fault.ts";
import { FIRST_BROKER_ID } from "../plan.ts";
import type { ControllerHost } from "./controller-host.ts";
import { LinkFaults } from "./link-faults.ts";
import type { World } from "./world.ts";

export class FaultInjector {
  readonly links: LinkFaults;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
    this.links = new LinkFaults(world);
  }

  inject(fault: Fault): void {
    const { trace, coverage, damage } = this.#world;
    trace.log("fault", () => JSON.stringify(fault));
    if (isDamage(fault)) damage.inject(fault, this.#host(fault.target));
    else if (this.#inject(fault)) coverage.count(`fault ${fault.kind}`);
  }

  /** Makes every controller run, with a working disk and working links. */
  endControllerFaults(): void {
    this.#world.network.mendAll();
    for (const host of this.#world.hosts) {
      host.endStaleInstance();
      host.slowSyncMs = 0;
      host.disk.accessesUntilFailure = Number.POSITIVE_INFINITY;
      if (host.instance === null) host.start();
      else host.resume();
    }
  }

  #inject(fault: Fault): boolean {
    if ("broker" in fault) return this.#injectBrokerFault(fault);
    if ("target" in fault && fault.kind !== "isolate" && fault.kind !== "bridge") {
      return fault.kind === "lag" ? this.#lag(fault) : this.#injectHostFault(fault);
    }
    return this.#injectLinkFault(fault);
  }

  #injectLinkFault(fault: Fault): boolean {
    const world = this.#world;
    const { links } = this;
    switch (fault.kind) {
      case "crash-all":
        return world.hosts.map((host) => this.#crash(host, fault.downMs)).includes(true);
      case "isolate":
        return links.isolate(this.#host(fault.target).id, fault.forMs);
      case "split":
        return links.split(fault.side, fault.forMs);
      case "bridge":
        return links.bridge(this.#host(fault.target).id, fault.forMs);
      case "one-way":
        return links.cut([this.#link(fault)], fault.forMs, "refusing");
      case "black-hole":
        return links.cut([this.#link(fault)], fault.forMs, "dead");
      case "clog":
        return links.clog([this.#link(fault)], Math.min(fault.forMs, 1500), fault.forMs);
      case "isolate-new-leaders":
        world.isolateNewLeaders = { leaders: fault.leaders, forMs: fault.forMs };
        return world.hosts.length > 1;
      case "isolate-leaders": {
        // Each leader is isolated with a log tail that it has not replicated.
        const { gapsMs, forMs } = fault;
        return links.isolateInTurn(
          gapsMs,
          () => this.#host("leader").id,
          () => forMs,
        );
      }
      case "swizzle": {
        // They return in another order than they were isolated.
        const { order, gapMs } = fault;
        return links.isolateInTurn(
          order.map((_, i) => (i === 0 ? 0 : gapMs)),
          (i) => order[i] ?? 1,
          (i) => (order.length - i + (((order[i] ?? 1) * 7) % order.length)) * gapMs,
        );
      }
      default:
        return false;
    }
  }

  #lag({ target, lagMs, forMs }: Extract<Fault, { kind: "lag" }>): boolean {
    const to = this.#host(target).id;
    const links = this.#world.hosts.map(({ id }): [number, number] => [id, to]);
    return this.links.clog(links, lagMs, forMs);
  }

  #injectHostFault(fault: Extract<Fault, { target: Target }>): boolean {
    const world = this.#world;
    const host = this.#host(fault.target);
    switch (fault.kind) {
      case "crash":
        return this.#crash(host, fault.downMs);
      case "evict":
        return host.evict();
      case "pause":
        return host.pause(fault.forMs);
      case "slow-disk":
        host.slowSyncMs = fault.syncMs;
        world.scheduler.after(fault.forMs, () => {
          if (host.slowSyncMs === fault.syncMs) host.slowSyncMs = 0;
        });
        return true;
      case "disk-failure":
        host.disk.accessesUntilFailure = fault.accesses;
        return true;
      case "clock-jump":
        world.damage.clocks.jump(host, fault.byMs);
        return true;
      case "second-instance": {
        const stale = host.startSecondInstance();
        world.scheduler.after(fault.forMs, () => {
          if (stale !== null) host.end(stale);
        });
        return stale !== null;
      }
      case "upgrade":
        host.build = world.otherBuild(host.build);
        if (!this.#crash(host, 20)) return false;
        if (world.plan.snapshots !== undefined && host.disk.database === null)
          host.disk.retention = { ...host.disk.retention, isOutdated: true };
        return true;
      case "lose-disk":
        return this.#loseDisk(host);
      default:
        return false;
    }
  }

  /** A majority must keep its disks, and each of these must already have durable records. */
  #loseDisk(host: ControllerHost): boolean {
    const world = this.#world;
    if (host.hasLostDisk || !world.damage.hasRoom(host) || world.damage.isDamaged(host))
      return false;
    // A static quorum cannot recognize a replaced disk.
    if (world.plan.isStatic || world.voterAdministrator.hasStaticVoters) return false;
    const others = world.hosts.filter((other) => other !== host && !other.hasLostDisk);
    if (!others.every(({ disk }) => disk.durableEndOffset > 0)) return false;
    world.loseDisk(host);
    return true;
  }

  #injectBrokerFault(fault: Extract<Fault, { broker: number }>): boolean {
    const world = this.#world;
    const broker = world.brokers[fault.broker - FIRST_BROKER_ID];
    if (broker === undefined || !broker.isUp) return false;
    switch (fault.kind) {
      case "broker-crash":
        broker.crash(fault.wipe);
        world.scheduler.after(fault.downMs, () => broker.start());
        return true;
      case "site-outage":
        this.inject({ kind: "crash-all", downMs: fault.downMs });
        for (const running of world.brokers.filter(({ isUp }) => isUp)) {
          running.crash(false);
          world.scheduler.after(fault.downMs, () => running.start());
        }
        world.checker.brokerDisksLeaving(broker.id);
        broker.disks.loseOne();
        return true;
      case "power-failure":
        world.checker.registrationEvent(broker.id, "power-failure");
        broker.losePower();
        world.scheduler.after(fault.downMs, () => broker.start());
        return true;
      case "broker-pause":
        broker.pause(fault.forMs);
        return true;
      case "broker-shutdown":
        broker.shutDown(fault.downMs);
        return true;
    }
  }

  #crash(host: ControllerHost, downMs: number): boolean {
    const wasUp = host.crash("crashes");
    this.#world.parking.onCrash(host);
    host.restartAfter(downMs);
    return wasUp;
  }

  #link({ from, to }: { readonly from: Target; readonly to: Target }): [number, number] {
    return [this.#host(from).id, this.#host(to).id];
  }

  #host(target: Target): ControllerHost {
    const world = this.#world;
    return target === "leader" ? (world.leader ?? world.host(1)) : world.host(target);
  }
}
