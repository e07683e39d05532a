/** The client's WebSocket for heartbeats, at a server that refuses or cuts it. */

import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { HeartbeatSocket } from "../../../client/calls/heartbeat-socket.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";

test("a refused socket leaves the heartbeats to plain requests, and the pause between its attempts doubles up to ten minutes", async () => {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request);
    response.writeHead(404, { Connection: "close" }).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => {
    clock.mockRestore();
    server.close();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { brokers } = new QuorateClient({ url, cluster: "a", clusterId: "id", token: "secret" });
  const socket = brokers.heartbeatSocket(101, new AbortController().signal);
  for (const seconds of [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600]) {
    await socket.open();
    expect(await socket.send({ broker_epoch: 1, current_metadata_offset: 1 })).toBeNull();
    // The second half of a pause is random.
    nowMs += 499 * seconds;
    await socket.open();
    nowMs += 501 * seconds;
    expect(requests.splice(0).map((one) => [one.url, one.headers.authorization])).toEqual([
      ["/clusters/a/controllers/active/heartbeats?cluster_id=id&broker_id=101", "Bearer secret"],
    ]);
  }
});

test("the pause before the next socket is short again only after a socket has carried five heartbeats", async () => {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.spyOn(crypto, "getRandomValues").mockImplementation((zeros) => zeros);
  onTestFinished(() => void vi.restoreAllMocks());
  const request = vi.fn();
  const openSocket = vi.fn(async () => ({ token: null, request }));
  const transport = { token: async () => null, openSocket };
  const socket = new HeartbeatSocket(
    transport as never,
    async () => "",
    new AbortController().signal,
  );
  const heartbeat = { broker_epoch: 1, current_metadata_offset: 1 };
  const pausesMs: number[] = [];
  await socket.open();
  for (const responses of [4, 4, 4, 5, 4]) {
    request.mockResolvedValue({});
    for (let count = 0; count < responses; count++) await socket.send(heartbeat);
    request.mockRejectedValue(new Error("cut"));
    await socket.send(heartbeat);
    const cutMs = nowMs;
    for (openSocket.mockClear(); openSocket.mock.calls.length === 0; await socket.open())
      nowMs += 100;
    pausesMs.push(nowMs - cutMs);
  }
  expect(pausesMs).toEqual([500, 1000, 2000, 500, 1000]);
});
