/** The command, a bridge and the client behind an imitation of Cloudflare Access. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { BrokerSession } from "../../../client/broker/broker-session.ts";
import { errorOf } from "../../../client/http/quorate-error.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { gatewayClient } from "../../../host/network/outbound/gateway-client.ts";
import { serviceTokenFor } from "../../../host/network/outbound/service-token.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import { MAIN, ROOT, runUntil } from "../../support/command.ts";
import { responseAt } from "./kafka-response.ts";

const LOGIN = "https://team.invalid/cdn-cgi/access/login/quorate.invalid?kid=1";
const HEADERS = { "cf-access-client-id": "id.access", "cf-access-client-secret": "s3cret" };
const ADVICE =
  "Cloudflare Access has stopped the request. If you sent a service token, it has expired or no Service Auth policy accepts it. If not, set CLOUDFLARE_ACCESS_CLIENT_ID and CLOUDFLARE_ACCESS_CLIENT_SECRET for the bridge and the commands, or give Quorate's address a Bypass policy.";

let deployment: Deployment;
let url: string;
let token: string;
let port: number;
/** The headers with which Access refuses WebSockets, or null if it lets them pass. */
let webSocketRefusal: string | null = null;

/** Forwards requests with the service token, and redirects others, even on a reused connection. */
const access = createServer((socket) => {
  const upstream = connect(Number(new URL(deployment.url).port), LOOPBACK);
  upstream.on("error", () => undefined).pipe(socket);
  socket.on("error", () => undefined).once("close", () => upstream.destroy());
  socket.on("data", (bytes) => {
    const head = String(bytes).toLowerCase();
    const isRequest = /^\w+ \S+ http\/1\.1\r/.test(head);
    const hasToken = Object.entries(HEADERS).every((one) => head.includes(`\n${one.join(": ")}\r`));
    const isUpgrade = head.includes("\nupgrade: websocket");
    if (webSocketRefusal !== null && isRequest && (isUpgrade || !hasToken))
      socket.end(`HTTP/1.1 403 Forbidden\r\n${webSocketRefusal}Connection: close\r\n\r\n`);
    else if (isRequest && !hasToken) socket.end(`HTTP/1.1 302 Found\r\nLocation: ${LOGIN}\r\n\r\n`);
    else upstream.write(bytes);
  });
});

beforeAll(async () => {
  deployment = await deploy({ controllerCount: 1 });
  [port = 0] = await freePorts(1);
  token = await deployment.createCluster(port);
  await once(access.listen(0, LOOPBACK), "listening");
  url = `http://${LOOPBACK}:${(access.address() as AddressInfo).port}`;
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => deployment.close().then(() => void access.close()));

function useServiceToken(secret = "s3cret\n"): void {
  vi.stubEnv("CLOUDFLARE_ACCESS_CLIENT_ID", "id.access");
  vi.stubEnv("CLOUDFLARE_ACCESS_CLIENT_SECRET", secret);
}

async function outputOf(line: string): Promise<string> {
  vi.stubEnv("QUORATE_TOKEN", token).stubEnv("BOOTSTRAP_TOKEN", deployment.bootstrapToken);
  const args = ["--no-warnings", MAIN, ...line.split(" "), "--url", url];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args).catch((e) => e);
  return (stderr || stdout).trim();
}

test("a command passes Access with the service token, and otherwise names both remedies", async () => {
  expect(await outputOf("token list")).toBe(ADVICE);
  useServiceToken();
  expect(await outputOf("token list")).toContain("User:admin");
});

test("the smoke test does not blame the URL or the token for Access", async () => {
  const output = await outputOf("smoke-test");
  expect(output).toContain(ADVICE);
  expect(output).not.toContain("Next step");
});

test("a bridge serves brokers through Access, and does not print the service token", async () => {
  useServiceToken();
  const env = { QUORATE_TOKEN: token };
  const bridge = await runUntil([MAIN, "bridge", "--url", url], "Press Ctrl-C", { env });
  expect(await responseAt(port)).not.toBe(null);
  await bridge.stop();
  expect(bridge.output()).not.toContain("s3cret");
});

test("the smoke test's HTTP broker can open its WebSocket through Access", async () => {
  useServiceToken();
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  const session = new BrokerSession(gatewayClient({ url, token }), {
    brokerId: 101,
    listeners: [{ name: "HTTP", host: "localhost", port: 9092 }],
    store: { read: () => null, write: () => undefined },
    heartbeatIntervalMs: 200,
    signal: stopped.signal,
    onReplica: () => undefined,
    onRemoved: () => undefined,
    onError: () => undefined,
  });
  await session.start();
  await expect.poll(() => session.usesSocket).toBe(true);
});

test("a running bridge names Access when its service token is refused", async () => {
  useServiceToken("expired");
  const print = vi.fn();
  onTestFinished((await startBridge({ url, token, ports: new Map([[1, port]]), print })).close);
  expect(await responseAt(port)).toBe(null);
  expect(print.mock.calls).toEqual([[expect.stringContaining(`/kafka: ${ADVICE} The bridge`)]]);
});

const FROM_ACCESS = "CF-Access-Domain: quorate.invalid\r\n";
const WORKER_ACCESS = /\/kafka: Ordinary requests pass, .* Access application for the hostname/;

test.each([
  ["s3cret", FROM_ACCESS, WORKER_ACCESS],
  ["s3cret", "", WORKER_ACCESS],
  ["expired", FROM_ACCESS, ADVICE],
])(
  "with the service token %s, a bridge names the cause of a 403 with the headers %j",
  async (secret, headers, expected) => {
    useServiceToken(secret);
    webSocketRefusal = headers;
    onTestFinished(() => {
      webSocketRefusal = null;
    });
    const lines: string[] = [];
    const print = (line: string) => void lines.push(line);
    onTestFinished((await startBridge({ url, token, ports: new Map([[1, port]]), print })).close);
    expect(await responseAt(port)).toBe(null);
    expect(lines).toHaveLength(1);
    expect(lines[0]).toMatch(expected);
  },
);

test("an invalid service token stops a bridge at its start, without being printed", async () => {
  useServiceToken("first\nsecond");
  expect(await outputOf("bridge")).toBe(
    "The secret in CLOUDFLARE_ACCESS_CLIENT_SECRET has a line break or another invalid character. Expected: one line of ASCII.",
  );
});

test.each([
  ["https://a.invalid/clusters/b", "https://a.invalid/livez", HEADERS],
  ["https://a.invalid", "wss://a.invalid:443/kafka", HEADERS],
  ["ws://[::1]:1", "ws://[::1]:1/kafka", HEADERS],
  ["https://a.invalid", "https://a.invalid:8443/", {}],
  ["https://a.invalid", "https://b.a.invalid/", {}],
  ["https://a.invalid", "ws://a.invalid/", {}],
  ["http://a.invalid", "http://a.invalid/", {}],
])("with the gateway %s, a request to %s has the headers %j", (gateway, target, headers) => {
  useServiceToken();
  expect(serviceTokenFor([gateway])(target)).toEqual(headers);
});

test("half of a service token is not sent", () => {
  useServiceToken("");
  expect(serviceTokenFor([url])(url)).toEqual({});
});

test.each([
  [403, { "CF-Access-Domain": "a.invalid" }, "Forbidden", "cloudflare-access"],
  [403, {}, "<title>Error ・ Cloudflare Access</title>", "cloudflare-access"],
  [403, {}, '{"error_code":403,"message":"No access to Cloudflare Access"}', null],
  [502, { "CF-Access-Domain": "a.invalid" }, "Bad gateway", null],
])("a %i with %j and %s has the reason %s", async (status, headers, body, reason) => {
  expect((await errorOf(new Response(body, { status, headers }), false)).reason).toBe(reason);
});

test("the client passes Access with the options from its documentation", async () => {
  useServiceToken("s3cret");
  const page = readFileSync(join(ROOT, "docs/reference/client.md"), "utf8");
  const [, code] = /```js\n(const access[^`]*)```/.exec(page) ?? [];
  const create = new Function("QuorateClient", "url", "token", `${code}; return client`);
  const client: QuorateClient = create(QuorateClient, url, token);
  expect((await client.caller()).value.principal).toBe("User:admin");
});
