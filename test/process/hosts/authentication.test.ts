// `quorate start` with authentication: the first start prints an access token, the bridge sends
// one, and files with secrets are readable by their owner only.

import { once } from "node:events";
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { rotateToken } from "../../../cli/access/token.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { type RunningQuorum, type StartOptions, start } from "../../../host/local/start.ts";
import { freePorts } from "../../../host/ports.ts";
import { testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { API_VERSIONS, responseAt } from "../network/kafka-response.ts";

const REQUIRED = { "quorate.http.authentication.required": "true" };
const data = mkdtempSync(join(tmpdir(), "quorate-authentication-"));

let options: StartOptions;
let quorum: RunningQuorum;
let lines: string[] = [];
let token: string;

beforeAll(async () => {
  options = {
    data,
    processes: false,
    controllerIds: [1, 2, 3],
    properties: REQUIRED,
    httpPort: await freeTriple(),
    kafkaPort: await freeTriple(),
  };
  quorum = await start(options, (line) => lines.push(line));
  token = readFileSync(join(data, "admin.token"), "utf8").trim();
});

afterAll(async () => {
  await quorum.close();
  rmSync(data, { recursive: true });
});

async function statusOf(path: string, accessToken: string | null): Promise<number> {
  const headers = accessToken === null ? {} : { authorization: `Bearer ${accessToken}` };
  const response = await fetch(`${quorum.baseUrl}${path}`, { headers });
  await response.body?.cancel();
  return response.status;
}

test("the first start saves the access token of User:admin, and prints only its path", async () => {
  expect(token).toMatch(/^kr_[A-Za-z0-9_-]{12}_[A-Za-z0-9_-]{43}$/);
  expect(lines).toContain(
    `The HTTP API requires an access token. The first token of User:admin is in ${realpathSync(data)}/admin.token.`,
  );
  expect(lines.join("\n")).not.toContain("kr_");
  expect(statSync(join(data, "admin.token")).mode & 0o777).toBe(0o600);
  const path = `/kafka/v3/clusters/${quorum.clusterId}/caller`;
  expect(await statusOf(path, token)).toBe(200);
  expect(await statusOf(path, null)).toBe(401);
  expect(existsSync(join(data, "bootstrap-token"))).toBe(false);
  const config = statSync(join(data, "single", "workerd.capnp"));
  expect(config.mode & 0o777).toBe(0o600);
});

test("quorate bridge sends its access token, and prints one line when the gateway requires one", async () => {
  const [closed = 0, open = 0] = await freePorts(2);
  const printed: string[] = [];
  const bridgeTo = (port: number, accessToken?: string) =>
    startBridge({
      url: quorum.baseUrl,
      ports: new Map([[2, port]]),
      token: accessToken,
      print: (line) => printed.push(line),
    });
  const without = await bridgeTo(closed);
  expect(await responseAt(closed)).toBe(null);
  expect(await responseAt(closed)).toBe(null);
  expect(printed).toHaveLength(1);
  expect(printed[0]).toMatch(
    /^controller 2 refused the connection: ws:\S+: 401 An access token is required.* Broker:bridge/,
  );
  await without.close();
  printed.length = 0;
  const withToken = await bridgeTo(open, token);
  const answer = await responseAt(open);
  expect(answer?.readInt32BE(4)).toBe(1);
  expect(printed).toEqual([]);
  await withToken.close();
});

test("the bridge continues with a rotated token from its file, and withholds a refused secret", async () => {
  const client = new QuorateClient({ url: quorum.baseUrl, token });
  const { value: old } = await client.accessTokens.create({ principal: "Broker:rotated" });
  const [first = 0, second = 0] = await freePorts(2);
  const tokenFile = join(testFolder(), "token");
  const printed: string[] = [];
  const ports = new Map([
    [1, first],
    [2, second],
  ]);
  const bridge = await startBridge({
    url: quorum.baseUrl,
    ports,
    token: old.access_token,
    tokenFile,
    print: (line) => printed.push(line),
  });
  await expect(rotateToken(client, old.token_id, undefined)).rejects.toThrow("Pass --overlap");
  const { lines: output } = await rotateToken(client, old.token_id, 0);
  expect([await responseAt(first), await responseAt(second)]).toEqual([null, null]);
  expect(printed).toEqual([expect.stringMatching(/^controller 1 refused the connection: .* 401 /)]);
  writeFileSync(tokenFile, output.join());
  expect((await responseAt(first))?.readInt32BE(4)).toBe(1);
  await bridge.close();
});

test("GET /controllers/<id>/kafka without an upgrade fails with a JSON error", async () => {
  const headers = { authorization: `Bearer ${token}` };
  for (const [path, status] of [
    ["/controllers/2/kafka", 426],
    ["/controllers/9/kafka", 404],
  ] as const) {
    const response = await fetch(`${quorum.baseUrl}${path}`, { headers });
    const body = (await response.json()) as { error_code: number };
    expect([response.status, body.error_code]).toEqual([status, status]);
  }
});

test("a bridged Kafka connection is closed when its access token is revoked", async () => {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const tokens = `${quorum.baseUrl}/kafka/v3/clusters/${quorum.clusterId}/access-tokens`;
  const body = JSON.stringify({ principal: "Broker:bridge" });
  const made = await fetch(tokens, { method: "POST", headers, body });
  const { token_id, access_token } = (await made.json()) as Record<string, string>;
  const [port = 0] = await freePorts(1);
  const print = (): void => {};
  const ports = new Map([[2, port]]);
  const bridge = await startBridge({ url: quorum.baseUrl, ports, token: access_token, print });
  const socket = connect(port, "127.0.0.1", () => socket.write(API_VERSIONS));
  await once(socket, "data");
  const ended = once(socket, "end");
  expect((await fetch(`${tokens}/${token_id}`, { method: "DELETE", headers })).status).toBe(204);
  await ended;
  expect(await responseAt(port)).toBe(null);
  await bridge.close();
});

test("a later start saves no access token, even with a bootstrap token left by another start", async () => {
  await quorum.close();
  writeFileSync(join(data, "bootstrap-token"), "left behind by a start that created no cluster");
  rmSync(join(data, "admin.token"));
  lines = [];
  const again = await start(options, (line) => lines.push(line));
  expect(again.clusterId).toBe(quorum.clusterId);
  quorum = again;
  expect(lines.join("\n")).not.toContain("kr_");
  expect(lines.join("\n")).toContain('curl -H "Authorization: Bearer $QUORATE_TOKEN" ');
  expect(existsSync(join(data, "bootstrap-token"))).toBe(false);
  expect(await statusOf(`/kafka/v3/clusters/${quorum.clusterId}/caller`, token)).toBe(200);
});
