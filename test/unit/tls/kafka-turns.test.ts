/** The front of a controller listener lets workerd open, read and close only a few connections in each of its turns. */

import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { MAX_WAITING, READ_WINDOW_SIZE } from "../../../host/network/front/kafka-front.ts";
import { readHeader } from "../../../host/network/front/read-header.ts";
import { WINDOW_SIZE } from "../../../host/network/front/turn-window.ts";
import type { ConnectionHeader } from "../../../workers/bindings/stream-header.ts";
import { testFolder } from "../../support/command.ts";
import { closed, setKnown, startedFront, tcpClient } from "../../support/started-front.ts";

/** A front whose workerd answers a probe only when the test says so. */
async function started() {
  vi.spyOn(AbortSignal, "timeout").mockImplementation(() => new AbortController().signal);
  onTestFinished(() => void vi.restoreAllMocks());
  const seen = { hosts: [] as string[], ends: 0, reads: 0, probes: [] as Socket[] };
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => undefined);
    readHeader<ConnectionHeader>(socket).then(
      ({ host }) => {
        seen.hosts.push(host);
        socket
          .on("data", () => seen.reads++)
          .resume()
          .once("end", () => seen.ends++);
      },
      () => seen.probes.push(socket),
    );
  });
  const socketPath = join(testFolder(), "workerd");
  await once(server.listen(socketPath), "listening");
  onTestFinished(() => void server.close());
  const { port } = await startedFront(null, { socketPath });
  async function open(count: number, address: string): Promise<Socket[]> {
    const clients: Socket[] = [];
    while (clients.length < count) {
      clients.push(tcpClient(port, address));
      await once(clients.at(-1)!, "connect");
    }
    onTestFinished(() => {
      for (const client of clients) client.destroy();
    });
    return clients;
  }
  async function nextTurn(): Promise<void> {
    await expect.poll(() => seen.probes.length).toBe(1);
    seen.probes.pop()?.end();
  }
  return { seen, open, nextTurn };
}

test("a flood of connections replaces its own waiting ones, and another address gets the next turn", async () => {
  setKnown("127.0.0.2", "127.0.0.3");
  const { seen, open, nextTurn } = await started();
  const flood = await open(WINDOW_SIZE + MAX_WAITING, "127.0.0.2");
  await open(1, "127.0.0.3");
  await closed(flood[WINDOW_SIZE]!);
  await expect.poll(() => seen.hosts.length).toBe(WINDOW_SIZE);
  await nextTurn();
  await expect.poll(() => seen.hosts.length).toBe(2 * WINDOW_SIZE);
  expect(seen.hosts).toContain("127.0.0.3");
});

test.each(["end", "resetAndDestroy"] as const)("closes take turns: %s", async (close) => {
  const { seen, open, nextTurn } = await started();
  const clients = await open(3 * WINDOW_SIZE, "127.0.0.2");
  await nextTurn();
  await nextTurn();
  await expect.poll(() => seen.hosts.length).toBe(3 * WINDOW_SIZE);
  for (const client of clients) client[close]();
  await nextTurn();
  await expect.poll(() => [seen.ends, seen.probes.length]).toEqual([WINDOW_SIZE, 1]);
});

test("the reads of unauthenticated connections take turns", async () => {
  const { seen, open, nextTurn } = await started();
  const clients = await open(READ_WINDOW_SIZE + 1, "127.0.0.2");
  for (let opened = 0; opened < READ_WINDOW_SIZE; opened += WINDOW_SIZE) await nextTurn();
  await expect.poll(() => seen.hosts.length).toBe(clients.length);
  for (const client of clients) client.write("x");
  await expect.poll(() => [seen.reads, seen.probes.length]).toEqual([READ_WINDOW_SIZE, 1]);
  await nextTurn();
  await expect.poll(() => seen.reads).toBe(clients.length);
});
