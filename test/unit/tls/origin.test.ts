/** A flood gains nothing from many addresses against clients that have authenticated, or that connect for the first time. */

import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { afterEach, expect, test, vi } from "vitest";
import { connectToWorkerd } from "../../../host/network/front/workerd-socket.ts";
import { AddressHistory, FIRST_CONNECTION_MS, Origin } from "../../../host/network/tls/origin.ts";
import { addDataStep, STEPS_PER_TURN } from "../../../host/network/tls/turns.ts";
import { FairConnectionLimit } from "../../../src/limits/fair-connection-limit.ts";
import { FairTree } from "../../../src/limits/fair-tree.ts";
import { exchange, startedFront, tcpClient } from "../../support/started-front.ts";

afterEach(() => void vi.restoreAllMocks());

/** One connection from each of 1,000 addresses. */
function flood(history: AddressHistory): Origin[] {
  return Array.from({ length: 1000 }, (_, i) => new Origin(`10.0.${i >> 8}.${i % 256}`, history));
}

test.each([
  { client: "has authenticated before", host: "10.0.3.250", earlier: [true], floods: 1 },
  { client: "connects for the first time", host: "10.0.3.250", earlier: [], floods: 1 },
  { client: "retries", host: "10.0.3.250", earlier: [false], floods: 3 },
  { client: "is in another site", host: "10.1.0.1", earlier: [], floods: 0 },
])("a client that $client overtakes a flood, and is not evicted", ({ host, earlier, floods }) => {
  const history = new AddressHistory();
  for (const hasAuthenticated of earlier) {
    const origin = new Origin(host, history);
    if (hasAuthenticated) origin.onAuthenticated();
  }
  for (let i = 0; i < floods; i++) flood(history);
  const [others, client] = [flood(history), new Origin(host, history)];
  const queue = new FairTree<Origin>();
  for (const origin of [...others, client]) queue.add(origin.path, origin);
  queue.take(1);
  queue.charge(1);
  expect(queue.take(1)).toBe(client);
  const limit = new FairConnectionLimit<Origin>(100, "connections");
  expect([client, ...others].map((origin) => limit.add(origin)?.connection)).not.toContain(client);
});

test("a new client in the site of a voter is not evicted by a flood from many other sites", () => {
  const history = new AddressHistory();
  history.addKnown("10.0.0.1");
  const limit = new FairConnectionLimit<Origin>(100, "connections");
  const origins = Array.from({ length: 101 }, (_, i) => new Origin(`10.${i}.0.2`, history));
  expect(origins.map((origin) => limit.add(origin)?.connection).at(-1)).toBe(origins[1]);
});

test("a first connection that does not authenticate loses its preference", () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const origin = new Origin("2001:db8:1:2:0:0:0:1", new AddressHistory());
  expect(origin.path.slice(0, 3)).toEqual(["first", "far", "2001:db8:1 0"]);
  now.mockReturnValue(FIRST_CONNECTION_MS + 1);
  expect(origin.path[0]).toBe("repeated");
});

test("the step of an authenticated connection does not wait for those of others", async () => {
  const history = new AddressHistory();
  const order: string[] = [];
  for (const origin of flood(history)) addDataStep(origin, () => order.push("flood"));
  const voter = new Origin("10.0.0.1", history);
  voter.onAuthenticated();
  addDataStep(voter, () => order.push("voter"));
  expect(order.length).toBeLessThanOrEqual(STEPS_PER_TURN + 1);
  expect(order.at(-1)).toBe("voter");
  while (order.length <= 1000) await setImmediate();
});

test("an address is known after workerd has reported a login", async () => {
  const { port, forwarded } = await startedFront(null);
  const frame = "\0\0\0\x01a";
  for (const echoed of [frame, `\0\0\0\0${frame}`, frame])
    expect(await exchange(tcpClient(port, "127.0.0.7"), echoed)).toBe(frame);
  expect(forwarded.map(({ header }) => header.path[0])).toEqual(["first", "repeated", "known"]);
});

test.each([1, 2, 3, 5, 7, 100])("the report is found in reads of %i bytes", async (size) => {
  const socket = connectToWorkerd("/missing");
  const onAuthenticated = vi.fn();
  socket.onAuthenticated = onAuthenticated;
  const frame = [0, 0, 0, 5, 0, 0, 0, 0, 0];
  const bytes = Buffer.from([...frame, 0, 0, 0, 0, ...frame]);
  for (let at = 0; at < bytes.length; at += size) socket.push(bytes.subarray(at, at + size));
  expect([...socket.read()]).toEqual([...frame, ...frame]);
  expect(onAuthenticated).toHaveBeenCalledOnce();
  await once(socket, "error");
});
