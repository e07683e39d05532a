/** The front of the HTTP listener, with a function in the place of the gateway. */

import { EventEmitter, once } from "node:events";
import { IncomingMessage } from "node:http";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type Gateway,
  type HttpFrontOptions,
  startHttpFront,
} from "../../../host/network/front/http-front.ts";
import { Authority } from "../../harness/certificates.ts";
import { testFolder } from "../../support/command.ts";
import {
  closed,
  Events,
  exchange,
  openTls,
  tcpClient,
  tlsClient,
} from "../../support/started-front.ts";

const FORGED = "Quorate-Client-Address: 10.0.0.1\r\n";
const HIDDEN = `GET /hidden HTTP/1.1\r\nHost: a\r\n${FORGED}\r\n`;

interface Stream {
  readonly controller: ReadableStreamDefaultController<Uint8Array>;
  readonly cancelled: Promise<void>;
  abort(): void;
}

async function started(options: Partial<HttpFrontOptions> = {}) {
  const seen: { url: unknown; address: unknown; body: string }[] = [];
  const streams: Stream[] = [];
  /** Emits "request". The response to /held waits for "release". */
  const server = new EventEmitter().setMaxListeners(0);
  const gateway: Gateway = async (request, abort) => {
    const { pathname: url } = new URL(request.url);
    const address = request.headers.get("Quorate-Client-Address");
    seen.push({ url, address, body: await request.text() });
    server.emit("request");
    if (url === "/held") await once(server, "release");
    else if (url !== "/stream")
      return Response.json({ url: request.url, ...Object.fromEntries(request.headers) });
    const { promise: cancelled, resolve: cancel } = Promise.withResolvers<void>();
    const start = (controller: Stream["controller"]) =>
      streams.push({ controller, cancelled, abort });
    return new Response(new ReadableStream({ start: (one) => void start(one), cancel }));
  };
  const { writeLine } = new Events();
  const address = { listener: "HTTP", host: "127.0.0.1", port: 0 };
  const front = await startHttpFront({
    ...address,
    tls: null,
    expiries: () => [],
    gateway,
    writeLine,
    ...options,
  });
  onTestFinished(() => front.close());
  /**
   * Sends raw bytes from 127.0.0.2, and returns all that the front responds until it closes the
   * connection.
   */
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
  await send(`POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${rest}`);
  expect(seen).toEqual([{ url: "/", address: "127.0.0.2", body }]);
});

test.each([
  [100, "200", [{ url: "/", address: "127.0.0.2", body: HIDDEN }]],
  [101, "431", []],
  [2100, "431", []],
])(
  "a request whose length is header %i gets %s, and its body is no request",
  async (count, status, served) => {
    const { send, seen } = await started();
    const headers = `Host: a\r\nConnection: close\r\n${"a:\r\n".repeat(count - 3)}`;
    const length = `Content-Length: ${HIDDEN.length}\r\n`;
    const response = await send(`POST / HTTP/1.1\r\n${headers}${length}\r\n${HIDDEN}`);
    expect([response.split(" ")[1], seen]).toEqual([status, served]);
  },
);

test("a body of single bytes that waits for the gateway does not keep an object for each", async () => {
  const pieces: Uint8Array[] = [];
  const mayRead = Promise.withResolvers<void>();
  const gateway: Gateway = async ({ body }) => {
    await mayRead.promise;
    for await (const piece of body ?? []) pieces.push(piece);
    return new Response();
  };
  const { send } = await started({ gateway });
  const head = "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked";
  const body = "0123456789".repeat(500);
  const push = vi.spyOn(IncomingMessage.prototype, "push");
  onTestFinished(() => push.mockRestore());
  const response = send(`${head}\r\n\r\n${body.replaceAll(/./g, "1\r\n$&\r\n")}0\r\n\r\n`);
  await expect.poll(() => push.mock.lastCall?.[0]).toBeNull();
  const { readableBuffer } = push.mock.contexts.at(-1) as { readableBuffer: unknown[] };
  expect(readableBuffer.length).toBeLessThan(100);
  mayRead.resolve();
  await response;
  expect(pieces.map(String)).toEqual([body]);
});

test("a health check without a Host header, as that of HAProxy, is served", async () => {
  const response = await (await started()).send("GET /readyz HTTP/1.0\r\n\r\n");
  expect(JSON.parse(response.split("\r\n\r\n")[1]!).url).toBe("http://localhost/readyz");
});

test("a request for a WebSocket is served as any other, and CONNECT is not served", async () => {
  const { send, seen } = await started();
  const offer = "Connection: Upgrade, close\r\nUpgrade: websocket";
  const response = await send(`GET / HTTP/1.1\r\nHost: a\r\n${offer}\r\n\r\n${HIDDEN}`);
  expect(response.match(/HTTP\/1.1 \d+/g)).toEqual(["HTTP/1.1 200"]);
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

test("pipelined requests reach the gateway one after the other, and too many end the connection", async () => {
  const { port, send, seen, streams } = await started();
  const request = (path: string, more = "") => `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
  const responses = send(request("/stream") + request("/second", "Connection: close\r\n"));
  await expect.poll(() => streams.length).toBe(1);
  await send(request("/other", "Connection: close\r\n"));
  streams[0]!.controller.close();
  expect((await responses).match(/HTTP\/1.1 200/g)).toHaveLength(2);
  expect(seen.map(({ url }) => url)).toEqual(["/stream", "/other", "/second"]);
  const flood = tcpClient(port);
  flood.write(request("/stream").repeat(5));
  await closed(flood);
});

const SLOW_BODY = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na";

test("an address that fills the listener with requests evicts its own connections, not a new client", async () => {
  const { port, server } = await started({ limits: { total: 6 } });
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
  const { send } = await started({ limits: { loginTimeoutMs: 50 } });
  expect(await send(SLOW_BODY)).toBe("");
});

test("an event stream arrives piece by piece, and ends at either side", async () => {
  const { url, streams } = await started();
  const open = async () => (await fetch(`${url}/stream`)).body!.getReader();
  const [left, broken] = [await open(), await open()];
  streams[0]!.controller.enqueue(Buffer.from("first"));
  expect(Buffer.from((await left.read()).value).toString()).toBe("first");
  await Promise.all([streams[0]!.cancelled, left.cancel()]);
  streams[1]!.abort();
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
  const { port } = await started({ tls, expiries: () => tls.expiries() });
  const request = get(`https://127.0.0.1:${port}/metrics`, authority.clientOptions());
  const [response] = await once(request, "response");
  expect(JSON.parse(await text(response))).toEqual({
    host: `127.0.0.1:${port}`,
    url: `https://127.0.0.1:${port}/metrics`,
    connection: "keep-alive",
    "quorate-client-address": "127.0.0.1",
    "quorate-certificates": JSON.stringify(tls.expiries()),
  });
});

test("an address that abandons too many requests is refused until they end, and others are served", async () => {
  const { port, server, streams, send } = await started({ limits: { total: 4 } });
  const request = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
  for (let i = 0; i < 4; i++) {
    const client = tcpClient(port, "127.0.0.2");
    client.write("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
    await once(server, "request");
    await closed(client.end());
  }
  await expect.poll(() => send(request)).toBe("");
  expect(await exchange(tcpClient(port, "127.0.0.3"), request)).toMatch(/^HTTP\/1.1 200 /);
  server.emit("release");
  await expect.poll(() => streams.length).toBe(4);
  await Promise.all(streams.map(({ cancelled }) => cancelled));
  expect(await send(request)).toMatch(/^HTTP\/1.1 200 /);
});

test("a connection without complete headers is closed without a response", async () => {
  const limits = { loginTimeoutMs: 20 };
  const { port, send } = await started({ limits });
  await closed(tcpClient(port));
  expect(await send("GET / HTTP/1.1\r\n")).toBe("");
});

test.each([
  ["400", "GET / HTTP/1.1\r\nno header\r\n\r\n"],
  ["400", "GET / HTTP/1.1\r\n\r\n"],
  ["400", "GET / HTTP/1.1\r\nHost: a/metrics?\r\nConnection: close\r\n\r\n"],
  ["417", "GET / HTTP/1.1\r\nHost: a\r\nExpect: a\r\nConnection: close\r\n\r\n"],
  ["431", `GET / HTTP/1.1\r\nHost: a\r\nLong: ${"a".repeat(17_000)}\r\n\r\n`],
])("invalid headers get the status %s", async (status, request) => {
  const { send } = await started();
  expect((await send(request)).split(" ")[1]).toBe(status);
});

test.each(["required", "requested"])(
  "with ssl.client.auth=%s, HTTPS forwards nothing of an untrusted client",
  async (clientAuth) => {
    const [own, other] = [new Authority(testFolder()), new Authority(testFolder(), "other")];
    const properties = {
      ...own.properties(own.issue("server")),
      "quorate.http.ssl.client.auth": clientAuth,
    };
    const { port, seen } = await started({ tls: await openTls(properties, "HTTPS") });
    const send = (issuer: Authority, path: string) =>
      exchange(
        tlsClient(port, own.clientOptions(issuer.issue("client"))),
        `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`,
      );
    expect(await send(other, "/untrusted")).toBe(null);
    await send(own, "/trusted");
    expect(seen.map(({ url }) => url)).toEqual(["/trusted"]);
  },
);

test.each([
  ["GET /metrics", "Host: a\r\nAuthorization: Bearer secret", "200"],
  ["GET /metrics", "Host: a\r\nAuthorization: Bearer secre", "401"],
  ["GET /metrics", "Host: a", "401"],
  ["GET /livez", "Host: a", "200"],
  ["POST /livez", "Host: a", "401"],
  ["GET /livez", "Host: a/metrics?", "400"],
  ["GET /assets/../metrics", "Host: a", "401"],
  ["GET /assets/%2e%2e/metrics", "Host: a", "400"],
  ["GET http://a/metrics?/livez", "Host: a", "401"],
])("with a local token, %s with %j gets %s", async (line, headers, status) => {
  const { send, seen } = await started({ localToken: { path: "token", text: "secret" } });
  const response = await send(`${line} HTTP/1.1\r\n${headers}\r\nConnection: close\r\n\r\n`);
  expect([response.split(" ")[1], seen.length]).toEqual([status, status === "200" ? 1 : 0]);
  expect(response).not.toContain("secret");
});

test.each([
  [{ status: 503 }, "close"],
  [{ headers: { "Content-Type": "text/event-stream" } }, "close"],
  [{ status: 429 }, "keep-alive"],
])("a response with %j has the header Connection: %s", async (init, expected) => {
  const { url } = await started({ gateway: () => new Response("", init) });
  expect((await fetch(url)).headers.get("Connection")).toBe(expected);
});
