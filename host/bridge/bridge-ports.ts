// Opens a bridge's loopback ports, and decides which controller each connection goes to. Normally
// each voter has its own port, which brokers learn from the metadata log.
//
// Brokers first find the quorum through their bootstrap servers, and those do not change when a
// voter is removed. The port of a removed voter therefore stays open, and its connections go to the
// current voters in turn.

import { createServer, type Server } from "node:net";
import { LOOPBACK } from "../ports.ts";
import { LocalConnection } from "./local-connection.ts";

interface OpenPort {
  readonly server: Server;
  /** The ID of the controller to which each connection is forwarded. */
  readonly connections: Map<LocalConnection, number>;
}

export interface PortFailure {
  readonly port: number;
  readonly error: Error;
}

export class BridgePorts {
  readonly #forward: (controllerId: number, local: LocalConnection) => void;
  readonly #open = new Map<number, OpenPort>();
  #voterPorts: ReadonlyMap<number, number> = new Map();
  #turn = 0;

  /** `forward` gets each new connection. */
  constructor(forward: (controllerId: number, local: LocalConnection) => void) {
    this.#forward = forward;
  }

  get voterIds(): number[] {
    return [...this.#voterPorts.keys()];
  }

  /**
   * Sets the port of each voter, by id. Returns the ports that cannot be opened; the next call
   * tries them again.
   */
  async follow(
    voterPorts: ReadonlyMap<number, number>,
    bootstrapPorts: readonly number[],
  ): Promise<PortFailure[]> {
    this.#voterPorts = voterPorts;
    for (const [id, port] of voterPorts) {
      // If a broker connected before we knew this port's voter, we forwarded it to a different
      // controller, so make it reconnect. Heartbeat connections stay open. They move by themselves
      // on NOT_CONTROLLER, and closing them would use up most of the broker's session.
      for (const [local, reachedId] of this.#open.get(port)?.connections ?? [])
        if (reachedId !== id && !local.carriesHeartbeats) local.socket.destroy();
    }
    const failures: PortFailure[] = [];
    for (const port of new Set([...voterPorts.values(), ...bootstrapPorts])) {
      if (!this.#open.has(port))
        await this.#listen(port).catch((error: Error) => failures.push({ port, error }));
    }
    return failures;
  }

  /** Stops listening and closes every connection. */
  async close(): Promise<void> {
    const closed = [...this.#open.values()].map(({ server, connections }) => {
      const done = new Promise((resolve) => server.close(resolve));
      for (const { socket } of connections.keys()) socket.destroy();
      return done;
    });
    await Promise.all(closed);
  }

  #listen(port: number): Promise<void> {
    const connections = new Map<LocalConnection, number>();
    const server = createServer({ noDelay: true }, (socket) => {
      const controllerId = this.#controllerAt(port);
      const local = new LocalConnection(socket);
      connections.set(local, controllerId);
      socket.once("close", () => connections.delete(local));
      this.#forward(controllerId, local);
    });
    return new Promise((resolve, reject) => {
      // Keep the error handler after the port has opened. A failed accept, for example when file
      // descriptors run out, must not crash the process.
      server.on("error", reject).listen(port, LOOPBACK, () => {
        this.#open.set(port, { server, connections });
        resolve();
      });
    });
  }

  #controllerAt(port: number): number {
    const voters = [...this.#voterPorts];
    const voter = voters.find(([, own]) => own === port) ?? voters[this.#turn++ % voters.length];
    return voter?.[0] ?? -1;
  }
}
