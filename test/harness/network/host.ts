/** A machine of a test network. */

import type { ChildProcess, SpawnOptions } from "node:child_process";
import type { Socket } from "node:net";
import { join } from "node:path";
import type { ConnectRequest, ConnectResult } from "./connector.ts";
import type { CommandLine, Namespace } from "./namespace.ts";

const CONNECTOR = join(import.meta.dirname, "connector.ts");

export class Host {
  /** The name that all hosts of the network resolve. */
  readonly name: string;
  readonly namespace: Namespace;
  /** The router's interface to this host. The host's own is `eth0`. */
  readonly routerInterface: string;
  /** All addresses that the host ever has are in this subnet. */
  readonly subnet: string;
  readonly routerAddress: string;
  readonly #prefix: string;
  #lastByte = 1;
  #connector: ChildProcess | null = null;
  readonly #connecting = new Map<number, PromiseWithResolvers<Socket>>();
  #lastId = 0;

  /** Use `Network.addHost`. */
  constructor(name: string, number: number, namespace: Namespace) {
    this.name = name;
    this.namespace = namespace;
    this.routerInterface = `host${number}`;
    this.#prefix = `10.0.${number}`;
    this.subnet = `${this.#prefix}.0/24`;
    this.routerAddress = `${this.#prefix}.1`;
  }

  get address(): string {
    return `${this.#prefix}.${this.#lastByte}`;
  }

  /** Starts a program on this host. It is killed when the network closes or this process ends. */
  spawn(command: CommandLine, options?: SpawnOptions): ChildProcess {
    return this.namespace.spawn(command, options);
  }

  /**
   * Opens a TCP connection from this host. This process then uses the socket directly. Rejects like
   * `net.connect`.
   */
  connect(host: string, port: number): Promise<Socket> {
    this.#connector ??= this.#startConnector();
    const id = ++this.#lastId;
    const connected = Promise.withResolvers<Socket>();
    this.#connecting.set(id, connected);
    this.#connector.send({ id, host, port } satisfies ConnectRequest, (error) => {
      if (error !== null) connected.reject(error);
    });
    return connected.promise;
  }

  /**
   * Replaces the address by one that the host has never had. Use `Network.changeAddress`, which
   * also updates the name.
   */
  async takeNextAddress(): Promise<void> {
    this.#lastByte += 1;
    await this.namespace.ip(
      "address flush dev eth0",
      `address add ${this.address}/24 dev eth0`,
      "link set eth0 up",
      `route replace default via ${this.routerAddress}`,
    );
  }

  #startConnector(): ChildProcess {
    const connector = this.spawn([process.execPath, "--no-warnings", CONNECTOR], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    connector.on("message", ({ id, error }: ConnectResult, socket: Socket) => {
      const connected = this.#connecting.get(id);
      this.#connecting.delete(id);
      if (error === undefined) connected?.resolve(socket);
      else connected?.reject(Object.assign(new Error(error.message), error));
    });
    return connector.once("exit", () => {
      for (const { reject } of this.#connecting.values())
        reject(new Error(`Cannot connect from ${this.name}: the host is closed`));
    });
  }
}
