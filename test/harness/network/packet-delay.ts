/**
 * Delays the packets between hosts of a test network, below TCP. Needs a C compiler and access to
 * /dev/net/tun.
 */

import { type ChildProcess, execFileSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Host } from "./host.ts";
import type { Network } from "./network.ts";

const FIRST_ROUTING_TABLE = 100;
/** How many delays each network has. Each needs its own interface and routing table. */
const counts = new WeakMap<Network, number>();

export class PacketDelay {
  readonly #forwarder: ChildProcess;
  /** Resolves with the error output when the forwarder has ended. */
  readonly #ended: Promise<string>;

  private constructor(forwarder: ChildProcess) {
    this.#forwarder = forwarder;
    this.#ended = text(forwarder.stderr!);
    forwarder.stdin?.on("error", () => undefined);
  }

  /**
   * Routes the packets among `hosts` through a forwarder, which is compiled into `folder` and ends
   * with the network. Other hosts reach them without a delay. If a network has several delays, the
   * newest one that covers both ends applies.
   */
  static async start(
    network: Network,
    hosts: readonly Host[],
    folder: string,
  ): Promise<PacketDelay> {
    const { router } = network;
    const index = counts.get(network) ?? 0;
    counts.set(network, index + 1);
    const [device, table] = [`delay${index}`, FIRST_ROUTING_TABLE + index];
    const program = join(folder, `delay-packets-${index}`);
    execFileSync("cc", ["-O2", "-o", program, join(import.meta.dirname, "delay-packets.c")]);
    const delay = new PacketDelay(router.spawn([program, device]));
    await delay.setRoundTrip(0);
    // The packets return with senders that are not behind this interface.
    const filters = ["all", device].map((name) => `/proc/sys/net/ipv4/conf/${name}/rp_filter`);
    await router.run(["tee", ...filters], "0\n");
    await router.ip(
      `link set ${device} txqueuelen 10000 up`,
      `route add default dev ${device} table ${table}`,
      ...hosts.flatMap((from) =>
        hosts
          .filter((to) => to !== from)
          .map((to) => `rule add iif ${from.routerInterface} to ${to.subnet} table ${table}`),
      ),
    );
    return delay;
  }

  /** Delays each further packet by half of this time. Packets keep their order. */
  async setRoundTrip(roundTripMs: number): Promise<void> {
    this.#forwarder.stdin?.write(`${Math.round(roundTripMs * 500)}\n`);
    const confirmed = once(this.#forwarder.stdout!, "data").then(() => null);
    const failure = await Promise.race([confirmed, this.#ended]);
    if (failure !== null) throw new Error(`Cannot delay packets: ${failure.trim()}`);
  }
}
