/** The front of the HTTP listener, with a server of Node in the place of workerd. */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { get } from "node:https";
import type { Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { Authority } from "../../../harness/certificates.ts";
import {
  type HttpFrontOptions,
  MAX_PIPELINING_CONNECTIONS,
  PROBE_PATH,
  startHttpFront,
} from "../../../host/network/front/http-front.ts";
import { WINDOW_SIZE } from "../../../host/network/front/turn-window.ts";
import { addressHistory } from "../../../host/network/tls/origin.ts";
import { AUTHENTICATED_HEADER } from "../../../workers/gateway/http/front-headers.ts";
import { testFolder } from "../../support/command.ts";
import { closed, Events, openTls, setKnown, tcpClient } from "../../support/started-front.ts";

const FORGED = "Quorate-Client-Address: 10.0.0.1\r\n";
const HIDDEN = `GET /hidden HTTP/1.1\r\nHost: a\r\n${FORGED}\r\n`;

async function started(options: Partial<HttpFrontOptions> = {}) {
  const socketPath = join(testFolder(), "http");
  const seen: { url: unknown; address: unknown; body: string }[] = [];
  const streams: ServerResponse[] = [];
  const addressOf = ({ headers }: IncomingMessage) => headers["quorate-client-address"];
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => null);
    if (body === null) return;
    seen.push({ url: request.url, address: addressOf(request), body });
    if (request.url !== "/stream") return void response.end(JSON.stringify(request.headers));
    response.flushHeaders();
    streams.push(response);
  });
  await once(server.listen(socketPath), "listening");
  const { writeLine } = new Events();
  const address = { listener: "HTTP", host: "127.0.0.1", port: 0 };
  const front = await startHttpFront({
    ...address,
    tls: null,
    expiries: () => [],
    socketPath,
    writeLine,
    ...options,
  });
  onTestFinished(async () => {
    await front.close();
    server.close();
  });
  /** Sends raw bytes from 127.0.0.2, and returns all that the front responds until it closes the connection. */
  const send = (request: string): Promise<string> => {
    const client = tcpClient(front.port, "127.0.0.2");
    client.write(request);
    return text(client);
  };
  return { port: front.port, url: `http://127.0.0.1:${front.port}`, server, seen, streams, send };
}

test.each([
  ["a header of its own", `${FORGED}${FORGED}\r\n`, ""],
  ["a hop-by-hop header", "Connection: Quorate-Client-Address\r\n\r\n", ""],
  [
    "a chunked body",
    `Transfer-Encoding: chunked\r\n\r\n${HIDDEN.length.toString(16)}\r\n${HIDDEN}\r\n0\r\n\r\n`,
    HIDDEN,
  ],
  [
    "a body whose length is a hop-by-hop header",
    `Connection: Content-Length\r\nContent-Length: ${HIDDEN.length}\r\n\r\n${HIDDEN}`,
    HIDDEN,
  ],
  [
    "characters in Content-Disposition whose low bytes are a line break",
    `Content-Length: 1\r\nContent-Disposition: a\u010d\u010a${FORGED}\r\nb`,
    "b",
  ],
])("a client cannot choose its address with %s", async (_, rest, body) => {
  const { send, seen } = await started();
  await send(`GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${rest}`);
  expect(seen).toEqual([{ url: "/", address: "127.0.0.2", body }]);
});

test.each([
  [100, "200", [{ url: "/", address: "127.0.0.2", body: HIDDEN }]],
  [101, "431", []],
  [2100, "431", []],
])("a request whose length is its header %i gets %s", async (count, status, expected) => {
  const { send, seen } = await started();
  const headers = `Host: a\r\nConnection: close\r\n${"a:\r\n".repeat(count - 3)}`;
  const length = `Content-Length: ${HIDDEN.length}\r\n`;
  const response = await send(`GET / HTTP/1.1\r\n${headers}${length}\r\n${HIDDEN}`);
  expect([response.split(" ")[1], seen]).toEqual([status, expected]);
});

test("only the gateway can report an authentication, and the client does not see it", async () => {
  const { server, send } = await started();
  onTestFinished(() => addressHistory.known.clear());
  const request = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n";
  await send(`${request}${AUTHENTICATED_HEADER}: true\r\n\r\n`);
  expect(addressHistory.known.get("127.0.0.2")).toBeUndefined();
  server.on("request", (_, response) => response.setHeader(AUTHENTICATED_HEADER, "true"));
  expect(await send(`${request}\r\n`)).not.toContain(AUTHENTICATED_HEADER);
  expect(addressHistory.known.get("127.0.0.2")).toBe(true);
});

test("the requests of a client share a connection to workerd, which no other client uses", async () => {
  const { server, send } = await started();
  const sockets: unknown[] = [];
  server.on("request", ({ socket }) => sockets.push(socket));
  const request = "GET / HTTP/1.1\r\nHost: a\r\n";
  const requests = `${request}\r\n${request}Connection: close\r\n\r\n`;
  await send(requests);
  await send(requests);
  expect(sockets.map((socket) => sockets.indexOf(socket))).toEqual([0, 0, 2, 2]);
});

test("workerd gets a request for a WebSocket without its offer, and no CONNECT request", async () => {
  const { send, seen } = await started();
  const offer = "Connection: Upgrade, close\r\nUpgrade: websocket";
  const response = await send(`GET / HTTP/1.1\r\nHost: a\r\n${offer}\r\n\r\n${HIDDEN}`);
  expect(JSON.parse(response.split("\r\n\r\n")[1]!)).toEqual({
    host: "a",
    connection: "keep-alive",
    "quorate-client-address": "127.0.0.2",
  });
  expect(await send(`CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n${HIDDEN}`)).toBe("");
  expect(seen).toEqual([{ url: "/", address: "127.0.0.2", body: "" }]);
});

test("a request that offers HTTP/2, as those of Java do, is served with its body", async () => {
  const { send, seen } = await started();
  const offer = "Connection: Upgrade, close\r\nUpgrade: h2c\r\nContent-Length: 4";
  expect(await send(`POST / HTTP/1.1\r\nHost: a\r\n${offer}\r\n\r\nbody`)).toMatch(
    /^HTTP\/1.1 200 /,
  );
  expect(seen).toEqual([{ url: "/", address: "127.0.0.2", body: "body" }]);
});

test("pipelined requests reach workerd one after the other, and too many end the connection", async () => {
  const { port, send, seen, streams } = await started();
  const request = (path: string, more = "") => `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
  const responses = send(request("/stream") + request("/second", "Connection: close\r\n"));
  await expect.poll(() => streams.length).toBe(1);
  await send(request("/other", "Connection: close\r\n"));
  streams[0]!.end();
  expect((await responses).match(/HTTP\/1.1 200/g)).toHaveLength(2);
  expect(seen.map(({ url }) => url)).toEqual(["/stream", "/other", "/second"]);
  const flood = tcpClient(port);
  flood.write(request("/stream").repeat(33));
  await closed(flood);
});

test("with too many pipelining connections, the address with the most loses its oldest", async () => {
  setKnown("127.0.0.2", "127.0.0.3");
  const { port, streams } = await started();
  async function pipeline(address: string, count: number): Promise<void> {
    const client = tcpClient(port, address);
    client.write("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n".repeat(count));
    await once(client, "data");
  }
  await pipeline("127.0.0.3", 3);
  await pipeline("127.0.0.2", 2);
  for (let i = 0; i < MAX_PIPELINING_CONNECTIONS; i++) await pipeline("127.0.0.2", 3);
  await expect
    .poll(() => streams.flatMap(({ destroyed }, i) => (destroyed ? [i] : [])))
    .toEqual([2]);
});

test.each([
  ["are valid", "Host: a\r\n"],
  ["have no Host", ""],
  ["have an unknown expectation", "Host: a\r\nExpect: a\r\n"],
])("the parser stops at the 33rd of many pipelined requests that %s", async (_, headers) => {
  const { port } = await started({ socketPath: "/missing" });
  let parsed = 0;
  const count = () => void parsed++;
  subscribe("http.server.request.start", count);
  onTestFinished(() => void unsubscribe("http.server.request.start", count));
  const flood = tcpClient(port);
  flood.write(`GET / HTTP/1.1\r\n${headers}\r\n`.repeat(500));
  await closed(flood);
  expect(parsed).toBe(33);
});

const CHUNKED =
  "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
const chunks = (count: number, size: number) =>
  `${size.toString(16)}\r\n${"a".repeat(size)}\r\n`.repeat(count);

test.each([
  ["200 chunks of one byte", "is forwarded", CHUNKED + chunks(200, 1), [200]],
  ["1,000 chunks of 300 bytes", "is forwarded", CHUNKED + chunks(1000, 300), [300_000]],
  ["300 chunks of one byte", "is dropped", CHUNKED + chunks(300, 1), []],
  [
    "300 tiny chunks after large ones",
    "is dropped",
    CHUNKED + chunks(9, 16_384) + chunks(300, 1),
    [],
  ],
  [
    "20 tiny chunks in a waiting request",
    "is dropped",
    `POST / HTTP/1.1\r\nHost: a\r\n\r\n${CHUNKED}${chunks(20, 1)}`,
    [],
  ],
])("a body of %s %s", async (_, __, request, lengths) => {
  const { port, seen } = await started();
  const client = tcpClient(port);
  client.write(`${request}0\r\n\r\n`);
  await closed(client);
  expect(seen.map(({ body }) => body.length).filter((length) => length > 0)).toEqual(lengths);
});

const SLOW_BODY = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na";

test("incomplete bodies evict no event stream, but other streams do", async () => {
  const { port, url, server, streams } = await started({
    connectionLimits: { total: 2, perAddress: 2 },
  });
  const stream = (await fetch(`${url}/stream`)).body!.getReader();
  const begin = async (request: string) => {
    const client = tcpClient(port);
    client.write(request);
    await once(server, "request");
    return client;
  };
  await Promise.all([closed(await begin(SLOW_BODY)), begin(SLOW_BODY)]);
  streams[0]!.write("alive");
  expect(Buffer.from((await stream.read()).value).toString()).toBe("alive");
  for (let i = 0; i < 2; i++) await begin("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n");
  await expect(stream.read()).rejects.toThrow("terminated");
});

test("an address that fills the listener with requests evicts its own connections, not a new client", async () => {
  const { port, server } = await started({ connectionLimits: { total: 6, perAddress: 6 } });
  const client = tcpClient(port, "127.0.0.3");
  await once(client, "connect");
  const flood = [];
  for (let i = 0; i < 6; i++) {
    flood.push(tcpClient(port, "127.0.0.2"));
    flood[i]!.write("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n");
    await once(server, "request");
  }
  await closed(flood[0]!);
  client.write("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  expect((await text(client)).split(" ")[1]).toBe("200");
});

test("a connection with an incomplete body is closed without a response", async () => {
  const { send } = await started({ handshakeLimits: { timeoutMs: 50, total: 10 } });
  expect(await send(SLOW_BODY)).toBe("");
});

test("an event stream arrives piece by piece, and ends at either side", async () => {
  const { url, streams } = await started();
  const open = async () => (await fetch(`${url}/stream`)).body!.getReader();
  const [left, broken] = [await open(), await open()];
  streams[0]!.write("first");
  expect(Buffer.from((await left.read()).value).toString()).toBe("first");
  await Promise.all([once(streams[0]!, "close"), left.cancel()]);
  streams[1]!.destroy();
  await expect(broken.read()).rejects.toThrow("terminated");
});

test("HTTPS serves requests, and tells the gateway when certificates expire", async () => {
  const authority = new Authority(testFolder());
  const tls = await openTls(
    {
      "ssl.keystore.type": "PEM",
      "ssl.client.auth": "required",
      "quorate.http.ssl.keystore.location": authority.issue("server").storePath,
    },
    "HTTPS",
  );
  const { port } = await started({ tls, isOwnerOnly: true, expiries: () => tls.expiries() });
  const request = get(`https://127.0.0.1:${port}/metrics`, authority.clientOptions());
  const [response] = await once(request, "response");
  expect(JSON.parse(await text(response))).toEqual({
    host: `127.0.0.1:${port}`,
    connection: "keep-alive",
    "x-forwarded-proto": "https",
    "quorate-client-address": "127.0.0.1",
    "quorate-certificates": JSON.stringify(tls.expiries()),
  });
});

test("requests get 503 while workerd does not run", async () => {
  const response = await fetch((await started({ socketPath: "/missing" })).url);
  expect([response.status, await response.json()]).toEqual([
    503,
    { error_code: 50003, message: "The process of this controller is not running." },
  ]);
});

test("a connection without complete headers is closed without a response", async () => {
  const handshakeLimits = { timeoutMs: 20, total: 10 };
  const { port, send } = await started({ handshakeLimits });
  await closed(tcpClient(port));
  expect(await send("GET / HTTP/1.1\r\n")).toBe("");
});

test.each([
  ["400", "GET / HTTP/1.1\r\nno header\r\n\r\n"],
  ["400", "GET / HTTP/1.1\r\n\r\n"],
  ["417", "GET / HTTP/1.1\r\nHost: a\r\nExpect: a\r\n\r\n"],
  ["431", `GET / HTTP/1.1\r\nHost: a\r\nLong: ${"a".repeat(17_000)}\r\n\r\n`],
])("invalid headers get the status %s", async (status, request) => {
  const { send } = await started();
  expect((await send(request)).split(" ")[1]).toBe(status);
});

test("empty lines do not keep an idle connection open", async () => {
  const handshakeLimits = { timeoutMs: 300, total: 10 };
  const { port } = await started({ handshakeLimits, idleTimeoutMs: 1 });
  const client = tcpClient(port);
  client.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  const sending = setInterval(() => client.write("\r\n"), 20);
  onTestFinished(() => clearInterval(sending));
  await closed(client.resume());
  expect(client.destroyed).toBe(true);
});

test("only a window of requests reaches workerd before it has responded, and other addresses take turns", async () => {
  const { server, port } = await started();
  const arrived: string[] = [];
  const probes: ServerResponse[] = [];
  server.removeAllListeners("request").on("request", ({ url = "" }, response) => {
    if (url === PROBE_PATH) probes.push(response);
    else arrived.push(url);
  });
  let parsedCount = 0;
  const onParsed = (message: unknown): void => {
    if ((message as { socket: Socket }).socket.localPort === port) parsedCount += 1;
  };
  subscribe("http.server.request.start", onParsed);
  onTestFinished(() => void unsubscribe("http.server.request.start", onParsed));
  async function sendFrom(address: string, count: number): Promise<void> {
    const expectedCount = parsedCount + count;
    for (let i = 0; i < count; i++)
      tcpClient(port, address).write(`GET /${address} HTTP/1.1\r\nHost: a\r\n\r\n`);
    await expect.poll(() => parsedCount).toBe(expectedCount);
  }
  await sendFrom("127.0.0.2", 3 * WINDOW_SIZE);
  await sendFrom("127.0.0.3", 1);
  await expect.poll(() => [arrived.length, probes.length]).toEqual([WINDOW_SIZE, 1]);
  probes[0]?.end();
  await expect.poll(() => [arrived.length, probes.length]).toEqual([2 * WINDOW_SIZE, 2]);
  expect(arrived).toContain("/127.0.0.3");
});

test("the end of a body takes a turn of its own", async () => {
  const { server, port } = await started();
  const counts = { begun: 0, ended: 0, probes: 0 };
  server.removeAllListeners("request").on("request", (request, response) => {
    if (request.url !== PROBE_PATH) {
      counts.begun += 1;
      request.resume().once("end", () => counts.ended++);
    } else if (counts.begun < 4 * WINDOW_SIZE) response.end();
    else counts.probes += 1;
  });
  const clients = Array.from({ length: 4 * WINDOW_SIZE }, () => tcpClient(port, "127.0.0.2"));
  for (const client of clients)
    client.write("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na");
  await expect.poll(() => counts.begun).toBe(4 * WINDOW_SIZE);
  for (const client of clients) client.write("b");
  await expect
    .poll(() => counts)
    .toEqual({ begun: 4 * WINDOW_SIZE, ended: WINDOW_SIZE, probes: 1 });
});

test("the head of a request reaches workerd in its turn, also before its body has begun", async () => {
  const { server, port } = await started();
  const arrived = once(server.removeAllListeners("request"), "request");
  tcpClient(port).write("GET /late HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n");
  expect((await arrived)[0].url).toBe("/late");
});
