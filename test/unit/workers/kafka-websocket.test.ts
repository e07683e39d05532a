/**
 * Kafka connections over WebSocket: only authorized upgrades at /controllers/<id>/kafka reach a
 * Durable Object.
 */

import { createHash } from "node:crypto";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { createFetchHandler } from "../../../workers/gateway/entry/serve.ts";

const TOKEN = `kr_${"i".repeat(12)}_${"s".repeat(43)}`;
const UPGRADE = { Upgrade: "websocket" };
const BASE = "http://127.0.0.1:8080";

let serve: ReturnType<typeof createFetchHandler>;
let names: string[];
let opened: Request[];
let apiRequests: ApiRequest[];
let reply: ApiReply;
/** The lines of the gateway's log. */
let lines: string[];

beforeEach(() => {
  serve = createFetchHandler(() => null, { hasRegistry: false, waitUntil: () => {} });
  vi.useFakeTimers({ toFake: ["Date"] });
  lines = [];
  vi.spyOn(console, "log").mockImplementation((line: string) => lines.push(line));
  names = [];
  opened = [];
  apiRequests = [];
  reply = {
    kind: "authenticated",
    principal: "User:bob",
    tokenId: "i".repeat(12),
    offset: 1,
    epoch: 1,
  };
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/**
 * An environment whose Durable Objects record their requests. They respond with 200: Node rejects
 * the status 101.
 */
function envWith(properties: Record<string, string>): Env {
  const getByName = (name: string) => {
    names.push(name);
    return {
      fetch: async (request: Request) => {
        opened.push(request);
        return new Response("opened");
      },
      api: async (request: ApiRequest) => {
        apiRequests.push(request);
        return reply;
      },
      connect: () => {
        throw new Error("nothing over HTTP connects to an object");
      },
      peer: () => {
        throw new Error("nothing over HTTP is a peer");
      },
    };
  };
  const vars = { CONTROLLER_IDS: "1,2,3", CONTROLLER_PROPERTIES: properties };
  return { CONTROLLER: { getByName }, ...vars } as unknown as Env;
}

const CLOSED = envWith({});
const OPEN_PROPERTIES = { "quorate.http.authentication.required": "false" };
const OPEN = envWith(OPEN_PROPERTIES);

async function open(env: Env, path: string, headers: Record<string, string> = {}) {
  const request = new Request(`${BASE}${path}`, { headers: { ...UPGRADE, ...headers } });
  return serve(request, env, {} as ExecutionContext);
}

test("the refusal of a deleted controller has an error code, so that a bridge reads the voters", async () => {
  const getByName = () => ({ fetch: async () => new Response("deleted", { status: 410 }) });
  const env = { ...OPEN, CONTROLLER: { getByName } } as unknown as Env;
  const response = await open(env, "/controllers/1/kafka");
  expect(await response.json()).toEqual({ error_code: 404, message: "Controller 1 is deleted." });
});

const NINE: Env = { ...OPEN, CONTROLLER_IDS: "1,2,3,4,5,6,7,8,9" };

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])(
  "a WebSocket at /controllers/%i/kafka reaches that controller",
  async (id) => {
    expect(await (await open(NINE, `/controllers/${id}/kafka`)).text()).toBe("opened");
    expect(names).toEqual([`controller-${id}`]);
  },
);

test.each([
  ["on", 4],
  ["on", 9],
  ["off", 4],
  ["off", 9],
  ["off", 0],
  ["off", 10],
])(
  "with authentication %s, a deployment of three controllers responds with 404 for controller %i",
  async (authentication, id) => {
    const headers = { Authorization: `Bearer ${TOKEN}` };
    const response = await open(
      authentication === "off" ? OPEN : CLOSED,
      `/controllers/${id}/kafka`,
      headers,
    );
    expect(response.status).toBe(404);
    const message = `Unknown controller id ${id}. Allowed: 1, 2, 3.`;
    expect(await response.json()).toEqual({ error_code: 404, message });
    expect(names).not.toContain(`controller-${id}`);
  },
);

test.each([
  "/controllers/1/peer",
  "/controllers/1/api",
  "/controllers/1",
  "/controllers/01/kafka",
  "/controllers/-1/kafka",
  "/controllers/1e0/kafka",
  "/controllers/x/kafka",
  "/controllers/%31/kafka",
  "/controllers/1%2e/kafka",
  "/controllers/1/kafka/",
  "/controllers/1/kafka/..%2fpeer",
  "/controllers/1//kafka",
  "//controllers/1/kafka",
  "/Controllers/1/kafka",
  "/controllers/1/KAFKA",
  "/controllers/1/kafka%20",
  "/controllers/controller-1/kafka",
  "/controllers/1;2/kafka",
])("a WebSocket upgrade at %s reaches no Durable Object", async (path) => {
  const response = await open(OPEN, path);
  expect(response.status).toBe(404);
  expect(opened).toEqual([]);
  expect(names).toEqual([]);
});

test("a request without a WebSocket upgrade gets status 426", async () => {
  const request = new Request(`${BASE}/controllers/1/kafka`, { method: "POST" });
  const response = await serve(request, OPEN, {} as ExecutionContext);
  expect(response.status).toBe(426);
  expect(response.headers.get("Upgrade")).toBe("websocket");
  expect(await response.json()).toEqual({
    error_code: 426,
    message: "WebSocket upgrade required. Expected: GET with the header Upgrade: websocket.",
  });
  expect(opened).toEqual([]);
});

test("a WebSocket upgrade for an unreachable controller gets status 503", async () => {
  const broken = { fetch: () => Promise.reject(new Error("Network connection lost.")) };
  const CONTROLLER = { getByName: () => broken };
  const env = { ...OPEN, CONTROLLER } as unknown as Env;
  const response = await open(env, "/controllers/2/kafka");
  expect([response.status, response.headers.get("Retry-After")]).toEqual([503, "1"]);
  const message = "Controller 2 is unreachable.";
  expect(await response.json()).toEqual({ error_code: 50003, message });
});

test("the gateway forwards an authorized WebSocket upgrade with the verified credentials and client address", async () => {
  const response = await open(CLOSED, "/controllers/2/kafka", {
    Authorization: `Bearer ${TOKEN}`,
    "CF-Connecting-IP": "192.0.2.1",
    "Quorate-Credentials": "admin-token-:00",
  });
  expect(response.status).toBe(200);
  expect(apiRequests).toMatchObject([
    {
      kind: "authenticate",
      sender: { host: "192.0.2.1", credentials: { tokenId: "i".repeat(12) } },
      right: { operation: 9, resourceType: 4, resourceName: "kafka-cluster" },
    },
  ]);
  expect(opened).toHaveLength(1);
  const { headers } = opened[0]!;
  const hash = createHash("sha256").update("s".repeat(43)).digest("hex");
  expect(headers.get("Quorate-Credentials")).toBe(`${"i".repeat(12)}:${hash}:1:User%3Abob`);
  expect(headers.get("Quorate-Client-Host")).toBe("192.0.2.1");
  expect(headers.get("Authorization")).toBe(null);
});

test("the gateway removes forged Quorate-Credentials when authentication is off", async () => {
  await open(OPEN, "/controllers/2/kafka", { "Quorate-Credentials": "admin-token-:00" });
  expect(opened[0]?.headers.get("Quorate-Credentials")).toBe(null);
  expect(apiRequests).toEqual([]);
});

test.each([
  ["no token", {}, null, 401, 40101, "An access token is required."],
  [
    "another scheme",
    { Authorization: "Digest x" },
    null,
    401,
    40101,
    "Unsupported authentication scheme",
  ],
  [
    "a wrong token",
    { Authorization: `Bearer ${TOKEN}` },
    { kind: "unauthenticated", message: "The token is invalid." },
    401,
    40101,
    "The token is invalid.",
  ],
  [
    "a token without CLUSTER_ACTION",
    { Authorization: `Bearer ${TOKEN}` },
    {
      kind: "refused",
      error: "CLUSTER_AUTHORIZATION_FAILED",
      message: "It requires a permission.",
    },
    403,
    40301,
    "It requires a permission.",
  ],
] as const)(
  "a WebSocket upgrade with %s is refused",
  async (_, headers, given, status, code, message) => {
    if (given !== null) reply = given;
    const response = await open(CLOSED, "/controllers/1/kafka", headers);
    expect(response.status).toBe(status);
    const body = (await response.json()) as { error_code: number; message: string };
    expect(body.error_code).toBe(code);
    expect(body.message).toContain(message);
    expect(response.headers.get("X-Request-Id")).toMatch(/^[\w-]{22}$/);
    expect(response.headers.get("X-Content-Type-Options")).toBe("nosniff");
    expect(opened).toEqual([]);
  },
);

test("a WebSocket upgrade from a browser page is refused, even with a valid token", async () => {
  const origin = { Origin: "http://127.0.0.1:8080" };
  expect((await open(OPEN, "/controllers/1/kafka", origin)).status).toBe(403);
  const shown = { ...origin, Authorization: `Bearer ${TOKEN}` };
  expect((await open(CLOSED, "/controllers/1/kafka", shown)).status).toBe(403);
  expect(opened).toEqual([]);
});

test("the gateway overwrites a forged Quorate-Client-Host", async () => {
  const local = { ...OPEN_PROPERTIES, "quorate.http.client.address.header": "" };
  await open(envWith(local), "/controllers/2/kafka", {
    "Quorate-Client-Host": "192.0.2.1",
    "CF-Connecting-IP": "192.0.2.2",
  });
  expect(opened[0]?.headers.get("Quorate-Client-Host")).toBe("127.0.0.1");
});

test("a socket from the internet without an address is not local", async () => {
  const request = new Request(`${BASE}/controllers/2/kafka`, { headers: UPGRADE });
  await serve(Object.assign(request, { cf: { colo: "AMS" } }), OPEN, {} as ExecutionContext);
  expect(opened[0]?.headers.get("Quorate-Client-Host")).toBe("unknown");
});

test("repeated failed authentications of one address get status 429, for WebSockets and the HTTP API", async () => {
  reply = { kind: "unauthenticated", message: "The token is invalid." };
  const headers = { Authorization: `Bearer ${TOKEN}`, "CF-Connecting-IP": "192.0.2.99" };
  for (let i = 0; i < 20; i += 1) {
    expect((await open(CLOSED, "/controllers/1/kafka", headers)).status).toBe(401);
  }
  const limited = await open(CLOSED, "/controllers/1/kafka", headers);
  expect(limited.status).toBe(429);
  expect(Number(limited.headers.get("Retry-After"))).toBeGreaterThan(0);
  // The HTTP API shares the limit.
  const request = new Request(`${BASE}/kafka/v3/clusters/c`, { headers });
  expect((await serve(request, CLOSED, {} as ExecutionContext)).status).toBe(429);
  expect(opened).toEqual([]);
});

test("a bridge connects with its valid token while another client at its address keeps sending a wrong one", async () => {
  const accepted = reply;
  const statusWith = async (token: string) => {
    reply =
      token === TOKEN ? accepted : { kind: "unauthenticated", message: "The token is invalid." };
    const headers = { Authorization: `Bearer ${token}`, "CF-Connecting-IP": "192.0.2.98" };
    return (await open(CLOSED, "/controllers/1/kafka", headers)).status;
  };
  // It has the id of the valid token, like a replaced secret.
  const wrong = `${TOKEN.slice(0, -2)}ws`;
  for (let i = 0; i < 30; i += 1) await statusWith(wrong);
  const statuses: number[] = [];
  for (const token of [wrong, TOKEN, wrong, TOKEN]) statuses.push(await statusWith(token));
  expect(statuses).toEqual([429, 200, 429, 200]);
});

/** The only log line, without its duration. */
function loggedLine(): unknown {
  expect(lines).toHaveLength(1);
  const { ms, time, ...line } = JSON.parse(lines[0] ?? "") as Record<string, unknown>;
  expect(ms).toBeGreaterThanOrEqual(0);
  expect(new Date(String(time)).toISOString()).toBe(time);
  return line;
}

const LINE = { event: "request", method: "GET", route: "/controllers/{controller_id}/kafka" };
const NOWHERE = { offset: null, epoch: null };

test("a refused WebSocket upgrade is logged with the request id of the response and the reason", async () => {
  const headers = { Authorization: `Bearer ${TOKEN}`, "CF-Connecting-IP": "192.0.2.3" };
  const message = 'It requires a "permission".';
  reply = { kind: "refused", error: "CLUSTER_AUTHORIZATION_FAILED", message };
  const response = await open(CLOSED, "/controllers/1/kafka", headers);
  const requestId = response.headers.get("X-Request-Id");
  const tokenId = "i".repeat(12);
  const of = { ...LINE, requestId, status: 403, tokenId };
  expect(loggedLine()).toEqual({ ...of, ...NOWHERE, reason: message });
});

test("WebSocket upgrades without a token or for an unknown controller are logged with the reason", async () => {
  const shown = await open(CLOSED, "/controllers/1/kafka");
  const { message } = (await shown.json()) as { message: string };
  const requestId = shown.headers.get("X-Request-Id");
  const anonymous = { ...LINE, ...NOWHERE, tokenId: null };
  expect(loggedLine()).toEqual({ ...anonymous, requestId, status: 401, reason: message });
  lines = [];
  const absent = await open(OPEN, "/controllers/4/kafka");
  expect(loggedLine()).toEqual({
    ...anonymous,
    requestId: absent.headers.get("X-Request-Id"),
    status: 404,
    reason: "Unknown controller id 4. Allowed: 1, 2, 3.",
  });
});

test("an accepted WebSocket upgrade is logged with its token id", async () => {
  const headers = { Authorization: `Bearer ${TOKEN}`, "CF-Connecting-IP": "192.0.2.4" };
  await open(CLOSED, "/controllers/1/kafka", headers);
  expect(loggedLine()).toEqual({
    ...LINE,
    requestId: expect.stringMatching(/^[\w-]{22}$/),
    status: 200,
    tokenId: "i".repeat(12),
    offset: 1,
    epoch: 1,
  });
});
