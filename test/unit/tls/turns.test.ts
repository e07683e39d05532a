/** New connections and reads take turns, so that a flood neither occupies the thread of a listener nor fills its memory. */

import { once } from "node:events";
import { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { MAX_QUEUED } from "../../../host/network/front/accept-queue.ts";
import { READ_BYTES } from "../../../host/network/front/accepted-socket.ts";
import { accept, type Client } from "../../../host/network/front/acceptor.ts";
import { TurnWindow, WINDOW_SIZE } from "../../../host/network/front/turn-window.ts";
import { Origin } from "../../../host/network/tls/origin.ts";
import {
  DataTurns,
  dataTurns,
  HandshakeTurns,
  MAX_ADMITTED,
  STEPS_PER_ACCEPT,
  STEPS_PER_TURN,
} from "../../../host/network/tls/turns.ts";
import { closed, setKnown, tcpClient } from "../../support/started-front.ts";

afterEach(() => void vi.restoreAllMocks());

async function listening() {
  const address = { listener: "CONTROLLER", host: "127.0.0.1", port: 0 };
  const options = { ...address, tls: null, socketPath: "", writeLine: () => undefined };
  const served: Client[] = [];
  const front = await accept(options, (client) => served.push(client));
  onTestFinished(front.close);
  return { port: front.port, served };
}

/** Keeps the steps that would wait for their turn. */
function heldSteps(): Set<() => void> {
  const steps = new Set<() => void>();
  vi.spyOn(dataTurns, "add").mockImplementation((_path, step) => void steps.add(step));
  vi.spyOn(dataTurns, "remove").mockImplementation((step) => void steps.delete(step));
  return steps;
}

test("all connections share the steps of a turn, and another network overtakes a flood", async () => {
  const turns = new DataTurns();
  const order: string[] = [];
  for (const owner of [...Array(1000).fill("flood"), "voter"])
    turns.add([owner], () => order.push(owner));
  expect(order).toHaveLength(STEPS_PER_TURN);
  await setImmediate();
  expect(order).toHaveLength(2 * STEPS_PER_TURN);
  expect(order.indexOf("voter")).toBe(STEPS_PER_TURN);
});

test("while connections arrive, turns are shorter, and steps wait for up to 20 ms", async () => {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const turns = new DataTurns();
  for (let i = 0; i < 200; i++) turns.add(["flood"], () => nowMs++);
  const counts: number[] = [];
  for (const hasAccepted of [true, true, true, false]) {
    nowMs += 7;
    const beforeMs = nowMs;
    if (hasAccepted) turns.onAccepted();
    await setImmediate();
    counts.push(nowMs - beforeMs);
  }
  expect(counts).toEqual([0, 0, STEPS_PER_ACCEPT, STEPS_PER_TURN]);
});

test("a flood of new connections replaces its own queued ones", async () => {
  setKnown("127.0.0.2", "127.0.0.3");
  const { port, served } = await listening();
  const steps = heldSteps();
  const clients: Socket[] = [];
  for (const address of ["127.0.0.3", ...Array(MAX_QUEUED).fill("127.0.0.2")]) {
    clients.push(tcpClient(port, address));
    await once(clients.at(-1)!, "connect");
  }
  await closed(clients[1]!);
  expect([served.length, steps.size]).toEqual([0, MAX_QUEUED]);
  for (const step of steps.keys()) step();
  expect([served.length, served[0]?.host]).toEqual([MAX_QUEUED, "127.0.0.3"]);
});

test("bytes that arrive on 300 connections at once are read in several turns, and reading goes on", async () => {
  const { port, served } = await listening();
  const clients = Array.from({ length: 300 }, () => tcpClient(port));
  await expect.poll(() => served.length).toBe(300);
  let reads = 0;
  for (const { socket } of served) socket.on("data", () => reads++);
  for (const total of [300, 600]) {
    for (const client of clients) client.write("x");
    while (reads < total) {
      const before = reads;
      await setImmediate();
      expect(reads - before).toBeLessThanOrEqual(2 * STEPS_PER_TURN);
    }
  }
});

test("a connection without a reader holds one read, and loses no bytes", async () => {
  const { port, served } = await listening();
  const sent = Buffer.alloc(1_000_000, "seven b");
  tcpClient(port).end(sent);
  await expect.poll(() => served[0]?.tcp.readableLength).toBe(READ_BYTES);
  const { tcp } = served[0]!;
  for (let turn = 0; turn < 5; turn++) await setImmediate(tcp.read(0));
  expect(tcp.bytesRead).toBe(READ_BYTES);
  expect(Buffer.concat(await tcp.toArray()).equals(sent)).toBe(true);
});

test("a connection that closes leaves no read waiting", async () => {
  const { port, served } = await listening();
  const client = tcpClient(port);
  await expect.poll(() => served.length).toBe(1);
  const steps = heldSteps();
  client.write("x");
  await expect.poll(() => steps.size).toBe(1);
  served[0]?.tcp.destroy();
  expect(steps.size).toBe(0);
});

test.each([
  [MAX_ADMITTED - 1, 1],
  [MAX_ADMITTED, 100],
])("after %i newer handshakes, a record waits for %i of 100 groups", async (newer, position) => {
  const turns = new HandshakeTurns();
  const client = { path: ["client"], isAuthenticated: false };
  turns.admit(client);
  for (let i = 0; i < newer; i++) turns.admit({ ...client });
  let begun = 0;
  for (let i = 0; i < 100; i++) turns.add([`flood ${i}`], () => begun++);
  expect(await new Promise((done) => turns.addRecord(client, () => done(begun)))).toBe(position);
});

test("a reset takes a turn", async () => {
  const { port, served } = await listening();
  const client = tcpClient(port);
  await expect.poll(() => served.length).toBe(1);
  const steps = heldSteps();
  client.resetAndDestroy();
  await expect.poll(() => steps.size).toBe(1);
  expect(served[0]?.tcp.destroyed).toBe(false);
  for (const step of steps) step();
  expect(served[0]?.tcp.destroyed).toBe(true);
});

test("work for workerd takes a turn, and a connection that closes leaves none waiting", async () => {
  const steps = heldSteps();
  const [probe, run] = [vi.fn(), vi.fn()];
  const window = new TurnWindow(probe);
  const sockets = Array.from({ length: WINDOW_SIZE + 1 }, () => new Socket());
  for (const socket of sockets) window.inTurn({ owner: new Origin("127.0.0.2"), socket }, run);
  await once(sockets[WINDOW_SIZE]!.destroy(), "close");
  expect(run).not.toHaveBeenCalled();
  for (const step of steps.keys()) step();
  expect([run.mock.calls.length, probe.mock.calls.length]).toEqual([WINDOW_SIZE, 0]);
});
