/** The front of a controller listener passes on bytes, backpressure and the end of a connection. */

import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { readHeader } from "../../../host/network/front/read-header.ts";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import { Authority } from "../../harness/certificates.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import {
  closed,
  exchange,
  startedFront,
  tcpClient,
  tlsClient,
} from "../../support/started-front.ts";

const folder = makeTestFolder("forwarding");
afterAll(folder.remove);
const authority = new Authority(folder.path);
const SERVER = authority.properties(authority.issue("server"));

describe.each<[string, Record<string, string> | null]>([
  ["PLAINTEXT", null],
  ["SSL", SERVER],
])("%s", (_, properties) => {
  async function connected(options = {}) {
    const front = await startedFront(properties, options);
    const tcp = tcpClient(front.port);
    await once(tcp, "connect");
    const secured = { ...authority.clientOptions(), socket: tcp };
    return { ...front, tcp, client: properties === null ? tcp : tlsClient(front.port, secured) };
  }

  test("a client that has closed its side gets all responses", async () => {
    const { client } = await connected();
    const bytes = randomBytes(8 * 1024 * 1024);
    const hash = (content: Uint8Array) => createHash("sha1").update(content).digest("hex");
    expect(hash(await buffer(client.end(bytes)))).toBe(hash(bytes));
  });

  test("the socket of a killed client ends the connection to workerd", async () => {
    const { client, tcp, forwarded } = await connected();
    await exchange(client);
    const rest = text(forwarded[0]!.socket.unpipe());
    // On the TCP socket, because a killed process sends no alert of TLS.
    tcp.destroy();
    expect(await rest).toBe("");
  });

  test("a reset by the client closes the connection to workerd", async () => {
    const { client, tcp, forwarded } = await connected();
    await exchange(client);
    tcp.resetAndDestroy();
    await closed(forwarded[0]!.socket);
  });

  test("the client gets the last bytes of a connection that workerd closes", async () => {
    const { client, forwarded } = await connected();
    await expect.poll(() => forwarded.length).toBe(1);
    forwarded[0]!.socket.write("last", () => forwarded[0]!.socket.destroy());
    expect(await text(client)).toBe("last");
  });

  /** The client keeps sending, and reads nothing of more than the buffers of the system hold. */
  async function stalled() {
    const front = await connected({ limits: { unreadTimeoutMs: 200 } });
    await exchange(front.client);
    front.client.pause();
    const { socket } = front.forwarded[0]!;
    socket
      .unpipe()
      .resume()
      .write(Buffer.alloc(64 * 1024 * 1024));
    const timer = setInterval(() => front.client.write("x"), 1);
    onTestFinished(() => clearInterval(timer));
    return { ...front, socket };
  }

  test("a client that reads nothing is disconnected, although it sends", async () => {
    await closed((await stalled()).socket);
  });

  test("a client is disconnected while workerd does not run", async () => {
    const { client } = await connected({ socketPath: "/missing" });
    expect(await exchange(client)).toBe(null);
  });
});

test.each([
  ["bytes that are no TLS record end", "not a record"],
  ["a record with a wrong tag ends", `\x17\x03\x03\0\x20${"x".repeat(32)}`],
])("%s an established connection", async (_, bytes) => {
  const { port, forwarded } = await startedFront(SERVER);
  const tcp = tcpClient(port);
  await exchange(tlsClient(port, { ...authority.clientOptions(), socket: tcp }));
  tcp.write(bytes, "latin1");
  await closed(forwarded[0]!.socket);
});

test("many short records before the end of a connection all arrive", async () => {
  const { port } = await startedFront(SERVER);
  const client = tlsClient(port, authority.clientOptions());
  await exchange(client);
  client.setMaxSendFragment(512);
  const sent = "x".repeat(300_000);
  expect(await text(client.end(sent))).toBe(sent);
});

test("a port that is in use is refused with the name of the listener", async () => {
  const { port } = await startedFront(null);
  await expect(startedFront(null, { port })).rejects.toThrow(
    `Cannot open the listener CONTROLLER at 127.0.0.1:${port}: the port is in use.`,
  );
});

test("a header is read however it is split, and the bytes after it stay in the stream", async () => {
  const bytes = Buffer.concat([encodeHeader({ host: "ü" }), Buffer.from("rest")]);
  for (let cut = 1; cut < bytes.length; cut++) {
    const stream = new PassThrough();
    const header = readHeader(stream);
    stream.write(bytes.subarray(0, cut));
    setImmediate(() => stream.end(bytes.subarray(cut)));
    expect([await header, await text(stream)]).toEqual([{ host: "ü" }, "rest"]);
  }
});

test("a header that is incomplete or too long is refused", async () => {
  const read = (bytes: Uint8Array) => readHeader(new PassThrough().end(bytes));
  await expect(read(encodeHeader({}).subarray(0, 5))).rejects.toThrow("The connection has ended");
  await expect(read(Uint8Array.of(0, 1, 0, 1))).rejects.toThrow("Invalid header length 65537");
});

test("a connection beyond max.connection.creation.rate waits, and is then served", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const { port, forwarded } = await startedFront(null, { acceptsPerSecond: 1 });
  const first = tcpClient(port);
  await exchange(first);
  const second = exchange(tcpClient(port));
  while (vi.getTimerCount() === 0) await exchange(first);
  vi.advanceTimersByTime(999);
  expect([vi.getTimerCount(), forwarded.length]).toEqual([1, 1]);
  vi.advanceTimersByTime(1);
  expect(await second).toBe("hello");
});
