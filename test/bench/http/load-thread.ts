/**
 * The thread that generates HTTP load: uses plain sockets, and parses only the status and the
 * length of responses.
 */

import { connect, type Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { parentPort } from "node:worker_threads";
import type { HttpJob, HttpLoadResult } from "./job.ts";

const HEAD_END = "\r\n\r\n";
const SUCCESS = "HTTP/1.1 2";
const LENGTH = "content-length: ";

parentPort?.on("message", (job: HttpJob) => {
  run(job).then(
    (result) => parentPort?.postMessage({ result }),
    (error: Error) => parentPort?.postMessage({ error: error.message }),
  );
});

interface Run {
  /** Sent in turn. */
  readonly requests: readonly Buffer[];
  readonly startMs: number;
  readonly endMs: number;
  readonly maxRequests: number;
  readonly latenciesMs: number[];
  sent: number;
  bytes: number;
}

async function run(job: HttpJob): Promise<HttpLoadResult> {
  const { port, token, paths, bodies, connections, warmUpMs, durationMs } = job;
  const sockets = await Promise.all(Array.from({ length: connections }, () => open(port)));
  const startMs = performance.now() + warmUpMs;
  const authorization = token === undefined ? "" : `\r\nAuthorization: Bearer ${token}`;
  const state: Run = {
    requests: paths.map((path, index) => {
      const head = `${path} HTTP/1.1\r\nHost: 127.0.0.1:${port}${authorization}`;
      const body = bodies?.[index];
      if (body === undefined) return Buffer.from(`GET ${head}${HEAD_END}`);
      const content = `Content-Type: application/json\r\nContent-Length: ${body.length}`;
      return Buffer.from(`POST ${head}\r\n${content}${HEAD_END}${body}`);
    }),
    sent: 0,
    startMs,
    endMs: startMs + (durationMs ?? Number.POSITIVE_INFINITY),
    maxRequests: durationMs === null ? paths.length : Number.POSITIVE_INFINITY,
    latenciesMs: [],
    bytes: 0,
  };
  const before = performance.eventLoopUtilization();
  try {
    await Promise.all(sockets.map((socket) => drive(socket, state)));
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  const elapsedMs = durationMs ?? performance.now() - startMs;
  const { utilization } = performance.eventLoopUtilization(before);
  const sorted = state.latenciesMs.sort((a, b) => a - b);
  const at = (part: number) => sorted[Math.floor(part * (sorted.length - 1))] ?? Number.NaN;
  return {
    requestsPerSecond: sorted.length / (elapsedMs / 1000),
    p50Ms: at(0.5),
    p99Ms: at(0.99),
    bytes: state.bytes,
    generatorShare: utilization,
  };
}

function open(port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, "127.0.0.1", () => resolve(socket));
    socket.setNoDelay(true);
    socket.once("error", reject);
  });
}

/**
 * Sends one request after the other until the end of the measurement; throws for any status
 * but 2xx.
 */
function drive(socket: Socket, state: Run): Promise<void> {
  return new Promise((resolve, reject) => {
    let sentMs = performance.now();
    let missing = 0;
    let head = "";
    const fail = (error: Error): void => {
      socket.destroy();
      reject(error);
    };
    socket.on("error", fail);
    socket.on("close", () => fail(new Error("the connection was closed under load")));
    socket.on("data", (bytes) => {
      if (missing > 0) {
        missing -= bytes.length;
      } else {
        head += bytes.toString("latin1");
        const headEnd = head.indexOf(HEAD_END);
        if (headEnd < 0) return;
        const length = lengthOf(head, headEnd);
        if (length === null) return fail(new Error(`unexpected answer: ${head.slice(0, 1000)}`));
        state.bytes = length;
        missing = headEnd + HEAD_END.length + length - head.length;
        head = "";
      }
      if (missing > 0) return;
      const nowMs = performance.now();
      if (sentMs >= state.startMs && nowMs < state.endMs) state.latenciesMs.push(nowMs - sentMs);
      if (nowMs >= state.endMs || state.sent >= state.maxRequests) return resolve();
      sentMs = nowMs;
      socket.write(nextRequest(state));
    });
    socket.write(nextRequest(state));
  });
}

function nextRequest(state: Run): Buffer {
  const { requests, sent } = state;
  state.sent += 1;
  const request = requests[sent % requests.length];
  if (request === undefined) throw new Error("Cannot make load: there is no path");
  return request;
}

/** The length of the body; null for an unexpected response. */
function lengthOf(head: string, headEnd: number): number | null {
  if (!head.startsWith(SUCCESS)) return null;
  const at = head.slice(0, headEnd).toLowerCase().indexOf(LENGTH);
  return at < 0 ? null : Number.parseInt(head.slice(at + LENGTH.length, headEnd), 10);
}
