/** The front of a controller listener passes on bytes, backpressure and the end of a connection. */

import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { Authority } from "../../../harness/certificates.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { accept } from "../../../host/network/front/acceptor.ts";
import type { SOCKET_LIMITS } from "../../../host/network/front/open-sockets.ts";
import { readHeader } from "../../../host/network/front/read-header.ts";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import {
  closed,
  exchange,
  openTls,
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
  async function stalled(socketLimits: typeof SOCKET_LIMITS) {
    const front = await connected({ socketLimits });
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
    await closed((await stalled({ total: 10, stallTimeoutMs: 200 })).socket);
  });

  test("at the limit a new connection replaces one with unsent bytes, and no other", async () => {
    const { port, socket } = await stalled({ total: 1, stallTimeoutMs: 600_000 });
    const open = () => (properties ? tlsClient(port, authority.clientOptions()) : tcpClient(port));
    let client = open();
    while ((await exchange(client)) === null) client = open();
    await closed(socket);
    expect([await exchange(open()), await exchange(client)]).toEqual([null, "hello"]);
  });

  test("a client is disconnected while workerd does not run", async () => {
    const { client } = await connected({ socketPath: "/missing" });
    expect(await exchange(client)).toBe(null);
  });
});

test.each([
  ["bytes that are no TLS record end", "not a record"],
  ["a record with a wrong tag ends", `\x17\x03\x03\0\x20${"x".repeat(32)}`],
  ["the header of a handshake record ends", "\x16\x03\x03\x40\0"],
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

test.each([
  ["after the timeout", { total: 10, stallTimeoutMs: 200 }],
  ["for a new one", { total: 1, stallTimeoutMs: 600_000 }],
])("a connection whose response waits inside TLS is closed %s", async (_, socketLimits) => {
  const address = { listener: "C", host: "127.0.0.1", port: 0, socketPath: "" };
  const options = { ...address, tls: await openTls(SERVER), writeLine() {}, socketLimits };
  const front = await accept(options, ({ socket }) => {
    socket.on("error", () => undefined).cork();
    socket.write("response");
    tcpClient(front.port);
  });
  onTestFinished(front.close);
  expect(await exchange(tlsClient(front.port, authority.clientOptions()))).toBe(null);
});
