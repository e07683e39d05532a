/** The sockets between controller processes serve authenticated peers only, even if a client can reach them. */

import { once } from "node:events";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startProcesses } from "../../../cli/hosts/processes.ts";
import { Quorate } from "../../../harness/quorate.ts";
import { isPeer, PEER_PROOF_HEADER } from "../../../workers/bindings/peer-identity.ts";
import { testFolder } from "../../support/command.ts";
import { workerSource } from "../hosts/echo-source.ts";

const UPGRADE = {
  connection: "Upgrade",
  upgrade: "websocket",
  "sec-websocket-version": "13",
  "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==",
};

const lines: string[] = [];
let quorate: Quorate;
let socketPath: string;
let proof: Record<string, string>;

beforeAll(async () => {
  quorate = await Quorate.start({ onLine: (_, line) => lines.push(line) });
  socketPath = join(quorate.dataPath, "peers", "2.sock");
  const environment = readFileSync(`/proc/${quorate.controller(2).pid}/environ`, "utf8");
  proof = { [PEER_PROOF_HEADER]: /CLUSTER_SECRET=([\w-]+)/.exec(environment)?.[1] ?? "" };
});

afterAll(() => quorate.close());

async function statusOf(path: string, headers: Record<string, string>): Promise<number> {
  const sent = request({
    socketPath,
    path,
    headers: { ...UPGRADE, ...headers },
    agent: false,
  }).end();
  const [response] = await Promise.race([once(sent, "response"), once(sent, "upgrade")]);
  response.socket.destroy();
  return response.statusCode;
}

test.each(["/peer", "/resign", "/controllers/2/kafka"])(
  "%s at a peer socket needs the cluster secret",
  async (path) => {
    const forged = {
      "Quorate-Credentials": `AAAAAAAAAAAA:${"0".repeat(64)}:9007199254740991:User%3Aadmin`,
    };
    for (const headers of [
      {},
      forged,
      { [PEER_PROOF_HEADER]: "" },
      { [PEER_PROOF_HEADER]: "A".repeat(43) },
    ]) {
      expect(await statusOf(path, headers)).toBe(403);
    }
  },
);

test("a peer socket refuses browsers and other paths even with the cluster secret", async () => {
  expect(await statusOf("/peer", proof)).toBe(101);
  expect(await statusOf("/peer", { ...proof, origin: "https://evil.example" })).toBe(403);
  expect(await statusOf("/kafka/v3/clusters", proof)).toBe(404);
});

test("a peer socket refuses and logs the RPCs of a process with another cluster secret", async () => {
  const dataPath = testFolder();
  const intruders = await startProcesses({ dataPath, workerSource, controllerIds: [1, 2] });
  onTestFinished(() => intruders.close());
  const redirected = join(dataPath, "peers", "2.sock");
  rmSync(redirected);
  symlinkSync(socketPath, redirected);
  const response = await fetch(`${intruders.controllers[0]?.baseUrl}/controllers/2/api`, {
    method: "POST",
    body: '{"kind":"status"}',
  });
  expect(await response.json()).toEqual({
    error: "Error: Only controllers of this cluster can use this socket.",
  });
  await expect
    .poll(() => lines)
    .toContainEqual(expect.stringContaining('{"event":"peer-refused","transport":"rpc","time":'));
});

test("without a long cluster secret no caller is a peer", () => {
  expect([
    isPeer({}, undefined),
    isPeer({}, ""),
    isPeer({ CLUSTER_SECRET: "short" }, "short"),
  ]).toEqual([false, false, false]);
});
