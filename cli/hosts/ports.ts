// Checks and finds free loopback ports.

import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";

/** The only address on which the hosts listen. */
export const LOOPBACK = "127.0.0.1";

const WAKE_TIMEOUT_MS = 2000;

// Only ports below the ephemeral range: the system could assign an ephemeral port to an outgoing connection before it is
// used here, or while the process that listened on it restarts.
const FIRST_PORT = 15_000;
const END_PORT = firstEphemeralPort();
/** Ports are assigned in sequence from a random start, so that one process never gets the same port twice. */
let nextPort = randomInt(FIRST_PORT, END_PORT);

/** Throws an error with a one-line message when one of the ports is in use. `advice` says what to do then. */
export async function checkPortsFree(
  ports: readonly { readonly port: number; readonly advice: string }[],
): Promise<void> {
  for (const { port, advice } of ports) {
    const server = await listen(port).catch(() => null);
    if (server === null) {
      throw new Error(`Port ${port} is in use. ${advice}`);
    }
    await close(server);
  }
}

/** Finds distinct free ports. A port is not returned twice until the whole range has been used. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let left = END_PORT - FIRST_PORT; ports.length < count; left--) {
    if (left === 0) throw new Error(`Cannot find ${count} free ports`);
    const port = nextPort;
    nextPort = port + 1 < END_PORT ? port + 1 : FIRST_PORT;
    const server = await listen(port).catch(() => null);
    if (server === null) continue;
    await close(server);
    ports.push(port);
  }
  return ports;
}

/**
 * Opens and closes a connection to a controller's Kafka port. This starts the Durable Object, which otherwise starts with
 * its first request or alarm.
 */
export function wake(kafkaPort: number): Promise<void> {
  return new Promise((woken) => {
    const socket = connect(kafkaPort, LOOPBACK, () => socket.end());
    socket.once("error", () => undefined);
    socket.once("close", () => woken());
    socket.setTimeout(WAKE_TIMEOUT_MS, () => socket.destroy());
    socket.resume();
  });
}

/** The first port that the system may assign to an outgoing connection. */
function firstEphemeralPort(): number {
  // Linux's default, which is lower than that of the systems without this file.
  const usual = 32_768;
  try {
    const range = readFileSync("/proc/sys/net/ipv4/ip_local_port_range", "utf8");
    const first = Number.parseInt(range, 10);
    return first > FIRST_PORT ? first : usual;
  } catch {
    return usual;
  }
}

function listen(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen(port, LOOPBACK, () => resolve(server));
  });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}
