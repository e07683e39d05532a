/**
 * A test network: hosts in network namespaces, each connected to a router in a further one. It
 * changes nothing in the namespaces of the machine, and has no route to them. All hosts see the
 * files and the Unix sockets of the machine.
 */

import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Host } from "./host.ts";
import { Namespace } from "./namespace.ts";

const MAX_ADDRESS_LENGTH = 15;
/**
 * Before routing, so that a packet meets the rules once, also if the router passes it through a
 * further interface.
 */
const RULES = `table ip faults {
  chain packets { type filter hook prerouting priority 0; }
}`;

export class Network {
  /** Every packet between two hosts is routed here. */
  readonly router: Namespace;
  readonly #hosts: Host[] = [];
  /** The descriptor of the file that is /etc/hosts on all hosts. */
  readonly #hostsFile: number;
  readonly #sharedNames = new Map<string, readonly Host[]>();
  #lastNumber = 0;
  #closed: Promise<void> | null = null;

  private constructor(router: Namespace, hostsFile: number) {
    this.router = router;
    this.#hostsFile = hostsFile;
  }

  /**
   * Creates a network without hosts. Rejects with the requirements if this machine or user cannot
   * have one.
   */
  static async create(): Promise<Network> {
    const folder = mkdtempSync(join(tmpdir(), "quorate-network-"));
    try {
      writeFileSync(join(folder, "hosts"), "");
      // A query to the machine's name server would get no response.
      writeFileSync(join(folder, "nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files\n");
      const router = await Namespace.create(
        [
          `mount --bind '${folder}/hosts' /etc/hosts`,
          `mount --bind '${folder}/nsswitch.conf' /etc/nsswitch.conf`,
          "echo 1 >/proc/sys/net/ipv4/ip_forward",
          `nft '${RULES}'`,
        ].join("; "),
      );
      return new Network(router, openSync(join(folder, "hosts"), "r+"));
    } finally {
      // The mounts keep the files.
      rmSync(folder, { recursive: true });
    }
  }

  get hosts(): readonly Host[] {
    return this.#hosts;
  }

  /** Adds a host with a name such as `c1.test`. */
  async addHost(name: string): Promise<Host> {
    const number = ++this.#lastNumber;
    const host = new Host(name, number, await Namespace.create(`hostname ${name}`, this.router));
    this.#hosts.push(host);
    const { routerInterface, routerAddress, namespace } = host;
    await this.router.ip(
      `link add ${routerInterface} type veth peer name eth0 netns ${namespace.pid}`,
      `address add ${routerAddress}/24 dev ${routerInterface}`,
      `link set ${routerInterface} up`,
    );
    await this.changeAddress(host);
    return host;
  }

  /**
   * Gives the host a new address behind its name. Its open connections stay open, and get no more
   * packets.
   */
  async changeAddress(host: Host): Promise<void> {
    await host.takeNextAddress();
    this.#writeNames();
  }

  /** Adds a name that resolves to the addresses of all `hosts`. */
  addName(name: string, hosts: readonly Host[]): void {
    this.#sharedNames.set(name, hosts);
    this.#writeNames();
  }

  #writeNames(): void {
    const shared = [...this.#sharedNames].flatMap(([name, hosts]) =>
      hosts.map(({ address }) => ({ address, name })),
    );
    const lines = [...this.#hosts, ...shared].map(
      ({ address, name }) => `${address.padEnd(MAX_ADDRESS_LENGTH)} ${name}\n`,
    );
    // One write that never shortens the file, so that a reader misses no name.
    writeSync(this.#hostsFile, `127.0.0.1 localhost\n${lines.join("")}`, 0);
  }

  /**
   * Silently drops the packets from each of `senders` to each of `receivers`, or a random share of
   * them, until `heal`.
   */
  async drop(senders: readonly Host[], receivers: readonly Host[], percent = 100): Promise<void> {
    const from = senders.map(({ routerInterface }) => routerInterface).join();
    const to = receivers.map(({ subnet }) => subnet).join();
    const share = percent < 100 ? `numgen random mod 100 < ${percent}` : "";
    const rule = `iifname { ${from} } ip daddr { ${to} } ${share} drop`;
    await this.router.run(["nft", `add rule ip faults packets ${rule}`]);
  }

  /** The same in both directions. By default it separates `hosts` from all others. */
  async cut(hosts: readonly Host[], others = this.except(hosts), percent = 100): Promise<void> {
    await Promise.all([this.drop(hosts, others, percent), this.drop(others, hosts, percent)]);
  }

  /** Ends all effects of `drop` and `cut`. */
  async heal(): Promise<void> {
    await this.router.run(["nft", "flush chain ip faults packets"]);
  }

  /** All other hosts. */
  except(hosts: readonly Host[]): readonly Host[] {
    return this.#hosts.filter((host) => !hosts.includes(host));
  }

  /** Kills the programs on all hosts, and removes the network. Further calls only wait for that. */
  close(): Promise<void> {
    this.#closed ??= this.#remove();
    return this.#closed;
  }

  async #remove(): Promise<void> {
    await Promise.all(this.#hosts.map(({ namespace }) => namespace.close()));
    await this.router.close();
    closeSync(this.#hostsFile);
  }
}
