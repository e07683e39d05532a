/**
 * The thread that generates load, with its own sockets, so that other work in the process does not
 * affect the latencies. On a host of a test network it is a process.
 */

import { connect, type Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { connect as connectTls } from "node:tls";
import { parentPort } from "node:worker_threads";
import { createTopicsWire } from "./create-topics-wire.ts";
import { etcdPutWire } from "./etcd-put-wire.ts";
import type { LoadJob, LoadResult } from "./job.ts";
import { clientPrefix, type Wire } from "./wire.ts";

/** Idle connections by address. */
const kept = new Map<string, Socket[]>();

(parentPort ?? process).on("message", async (job: LoadJob) => {
  const outcome = await run(job).then(
    (result) => ({ result }),
    (error: Error) => ({ error: error.message }),
  );
  if (parentPort === null) process.send?.(outcome);
  else parentPort.postMessage(outcome);
});

async function run(job: LoadJob): Promise<LoadResult> {
  const address = `${job.tls?.host}:${job.port}`;
  const sockets = await socketsOf(job, address);
  const latenciesMs: number[] = [];
  const loopBefore = performance.eventLoopUtilization();
  const startMs = performance.now();
  const endMs = startMs + job.durationMs;
  let requests: number[];
  try {
    requests = await Promise.all(
      sockets
        .slice(0, job.clients)
        .map((socket, client) => drive(socket, wireOf(job, client), endMs, latenciesMs)),
    );
    if (job.keepsConnections === true) kept.set(address, sockets.splice(0));
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  return {
    elapsedMs: performance.now() - startMs,
    requests,
    latenciesMs: Float64Array.from(latenciesMs),
    generatorShare: performance.eventLoopUtilization(loopBefore).utilization,
  };
}

/** At least one for each client. */
async function socketsOf(job: LoadJob, address: string): Promise<Socket[]> {
  const sockets = (kept.get(address) ?? []).filter((socket) => !socket.destroyed);
  kept.delete(address);
  for (const socket of sockets.slice(0, job.clients)) {
    for (const event of ["error", "close", "data"]) socket.removeAllListeners(event);
  }
  while (sockets.length < job.clients) sockets.push(await open(job));
  return sockets;
}

function wireOf({ wire, prefix, replicationFactor }: LoadJob, client: number): Wire {
  const own = clientPrefix(prefix, client);
  if (wire === "etcd-put") return etcdPutWire(own);
  return createTopicsWire({ prefix: own, replicationFactor });
}

function open({ port, tls }: LoadJob): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const onOpen = (): void => resolve(socket);
    const socket: Socket =
      tls === undefined ? connect(port, "127.0.0.1", onOpen) : connectTls({ ...tls, port }, onOpen);
    socket.setNoDelay(true);
    socket.once("error", reject);
  });
}

/**
 * Sends one request after the other until the end of the measurement, and waits for the last
 * response; returns their number.
 */
function drive(socket: Socket, wire: Wire, endMs: number, latenciesMs: number[]): Promise<number> {
  return new Promise((resolve, reject) => {
    let answered = 0;
    let received: Buffer = Buffer.alloc(0);
    let sentMs = performance.now();
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("the connection was closed under load")));
    socket.on("data", (bytes) => {
      received = received.length === 0 ? bytes : Buffer.concat([received, bytes]);
      try {
        const length = wire.answerLength(received, 0, received.length);
        if (length === 0) return;
        received = received.subarray(length);
      } catch (error) {
        reject(error);
        socket.destroy();
        return;
      }
      const nowMs = performance.now();
      latenciesMs.push(nowMs - sentMs);
      answered += 1;
      if (nowMs >= endMs) {
        resolve(answered);
        return;
      }
      sentMs = nowMs;
      // A copy, because a socket may keep a reference to unsent data.
      socket.write(Buffer.from(wire.next()));
    });
    socket.write(Buffer.from(wire.next()));
  });
}
