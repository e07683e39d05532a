// Checks and finds free loopback ports.

import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";

/** The only address on which `quorate start` and the bridge listen. */
export const LOOPBACK = "127.0.0.1";
/** The Kafka port of the first controller of a new cluster. */
export const DEFAULT_KAFKA_PORT = 9093;

const WAKE_TIMEOUT_MS = 2000;

// We choose ports below the ephemeral range. The system could give an ephemeral port to an outgoing
// connection before we listen on it, or while its server restarts.
const FIRST_PORT = 15_000;
const END_PORT = firstEphemeralPort();
/**
 * Each process takes ports from its own blocks, and claims a block by listening on its first port.
 * This keeps two Quorate processes from choosing the same port before either has opened it.
 */
const BLOCK_SIZE = 32;
const BLOCK_COUNT = Math.floor((END_PORT - FIRST_PORT) / BLOCK_SIZE);
let nextBlock = randomInt(BLOCK_COUNT);
const ownPorts: number[] = [];

/**
 * Throws an error with a one-line message when one of the ports is in use. `advice` says what to do
 * then.
 */
export async function checkPortsFree(
  ports: readonly { readonly port: number; readonly advice: string }[],
): Promise<void> {
  for (const { port, advice } of ports) {
    if (!(await isPortFree(port))) throw new Error(`Port ${port} is in use. ${advice}`);
  }
}

async function isPortFree(port: number): Promise<boolean> {
  const server = await listen(port).catch(() => null);
  if (server !== null) await close(server);
  return server !== null;
}

/**
 * Finds free ports that no earlier call has returned, neither in this process nor in another
 * running one.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = ownPorts.shift();
    if (port === undefined) {
      await claimBlock();
      continue;
    }
    if (await isPortFree(port)) ports.push(port);
  }
  return ports;
}

/** Finds the first of `count` consecutive free ports. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const ports = await freePorts(count);
    const [first = 0] = ports;
    if (ports.every((port, index) => port === first + index)) return first;
  }
}

async function claimBlock(): Promise<void> {
  for (let left = BLOCK_COUNT; left > 0; left--) {
    const first = FIRST_PORT + BLOCK_SIZE * (nextBlock++ % BLOCK_COUNT);
    const claim = await listen(first).catch(() => null);
    if (claim === null) continue;
    claim.unref();
    for (let index = 1; index < BLOCK_SIZE; index++) ownPorts.push(first + index);
    return;
  }
  throw new Error("Cannot find free ports");
}

/**
 * Opens and closes a connection to a controller's Kafka port. This starts the Durable Object, which
 * otherwise starts with its first request or alarm.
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
    const server = createServer((socket) => socket.destroy());
    server.once("error", reject);
    server.listen(port, LOOPBACK, () => resolve(server));
  });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}
