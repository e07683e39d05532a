// Tells the Worker that a broker has closed the connection of its heartbeats. On its Unix socket the Worker cannot tell that from
// a reset or from a closure by the front, and it does not see a broker that is back in a TLS handshake.

import type { Socket } from "node:net";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { APIS } from "../../../src/protocol/apis.ts";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";
import { END_REPORT } from "../../../workers/bindings/stream-header.ts";

/** The front waits for most of the grace period, and the controller for the rest. */
const SHARE_OF_GRACE = 0.8;
/** The handshake may be that of another client with the same address, so the front looks again. */
const HANDSHAKE_CHECKS = 8;
const CHECK_INTERVAL_MS = 100;

export class EndReports {
  readonly #graceMs: number;
  /** By address, the ports of the clients that are accepted and not forwarded yet. */
  readonly #arriving = new Map<string | undefined, Set<number | undefined>>();

  /** `graceMs` is quorate.broker.disconnect.grace.ms. With 0 nothing is reported. */
  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  onAccepted(tcp: Socket): void {
    const { remoteAddress, remotePort } = tcp;
    const ports = this.#arriving.get(remoteAddress) ?? new Set();
    this.#arriving.set(remoteAddress, ports.add(remotePort));
    tcp.once("close", () => this.#forget(remoteAddress, remotePort));
  }

  /** Ends the connection to workerd when the client has closed its side, after the report if one is due. */
  forwardEnd(client: Socket, workerd: Socket): void {
    const { remoteAddress, remotePort } = client;
    this.#forget(remoteAddress, remotePort);
    let isAfterHeartbeat = false;
    client.on("data", (bytes: Buffer) => {
      isAfterHeartbeat = isHeartbeat(bytes);
    });
    if (client.readableEnded) workerd.end();
    client.once("end", async () => {
      const isDue = isAfterHeartbeat && this.#graceMs > 0 && (await this.#staysAway(remoteAddress));
      if (isDue && workerd.writable) workerd.write(END_REPORT);
      workerd.end();
    });
  }

  async #staysAway(address: string | undefined): Promise<boolean> {
    for (let check = 0; check < HANDSHAKE_CHECKS; check++) {
      const waitMs = check === 0 ? SHARE_OF_GRACE * this.#graceMs : CHECK_INTERVAL_MS;
      await sleep(waitMs, null, { ref: false });
      // After a stall of this process, timers fire before the waiting connections are accepted.
      await setImmediate();
      if (!this.#arriving.has(address)) return true;
    }
    return false;
  }

  #forget(address: string | undefined, port: number | undefined): void {
    const ports = this.#arriving.get(address);
    ports?.delete(port);
    if (ports?.size === 0) this.#arriving.delete(address);
  }
}

/** Whether the bytes are exactly one BrokerHeartbeat request, as a broker writes it. */
function isHeartbeat(bytes: Buffer): boolean {
  return (
    bytes.length >= PREFIX_BYTES + 2 &&
    bytes.readInt32BE(0) === bytes.length - PREFIX_BYTES &&
    bytes.readInt16BE(PREFIX_BYTES) === APIS.brokerHeartbeat.key
  );
}
