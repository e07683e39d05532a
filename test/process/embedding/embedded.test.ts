/** Quorate inside another Worker, with its middleware, its wrapped `env` and its reloads. */

import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

const script = await bundleWorker(fileURLToPath(new URL("./embedding-worker.ts", import.meta.url)));
const CLUSTER = "/kafka/v3/clusters/same";

async function start() {
  const deployment = await deploy({ script });
  const cluster = await deployment.create("default");
  const get = (path: string, env = {}, token = cluster.token) =>
    fetch(deployment.url + path, {
      headers: {
        Accept: "text/html, */*",
        Authorization: `Bearer ${token}`,
        "X-Env": JSON.stringify(env),
      },
    });
  const counts = async () => (await get("/counts")).json();
  return { ...deployment, ...cluster, get, counts };
}

test("JSON, files, streams and both WebSockets survive middleware that adds a header", async () => {
  const { url, token, get } = await start();
  const responses = [
    [`${CLUSTER}/topics`, 200, "KafkaTopicList"],
    [`${CLUSTER}/topics/unknown`, 404, "error_code"],
    ["/", 200, "<!doctype html>"],
    ["/openapi.json", 200, '"openapi"'],
    [`${CLUSTER}/image`, 200, "metadata.version"],
    [`${CLUSTER}/backup`, 200, "metadata.version"],
    [`${CLUSTER}/watch`, 200, "data: {"],
  ] as const;
  for (const [path, status, content] of responses) {
    const response = await get(path);
    expect([response.status, response.headers.get("X-Team")], path).toEqual([status, "platform"]);
    let text = "";
    for await (const chunk of response.body!) {
      text += Buffer.from(chunk);
      if (text.includes(content)) break;
    }
    expect.soft(text.includes(content), path).toBe(true);
  }

  for (const path of ["1/kafka", "active/heartbeats?cluster_id=same&broker_id=11"]) {
    const headers = { Authorization: `Bearer ${token}` };
    const socket = new WebSocket(`${url}/controllers/${path}`, { headers });
    onTestFinished(() => socket.terminate());
    const [[response]] = await Promise.all([once(socket, "upgrade"), once(socket, "open")]);
    expect(response.headers["x-team"]).toBe("platform");
  }
});

test("copies of an env share the gateway's caches, unless their secrets or settings differ", async () => {
  const { get, counts } = await start();
  const other = { BOOTSTRAP_TOKEN: "x".repeat(32), QUORATE_BASE_PATH: "/q" };
  const readWithBoth = async () => {
    for (const env of [{}, other]) expect((await get(`${CLUSTER}/topics`, env)).status).toBe(200);
    return counts();
  };
  const before = await readWithBoth();
  expect(await readWithBoth()).toEqual(before);

  const statuses = [];
  for (const token of [DEPLOYMENT_TOKEN, other.BOOTSTRAP_TOKEN])
    for (const env of [{}, other])
      statuses.push((await get("/registry/clusters", env, token)).status);
  expect(statuses).toEqual([200, 401, 401, 200]);
  expect(await (await get("/")).text()).toContain('src="/assets/');
  expect(await (await get("/", other)).text()).toContain('src="/q/assets/');
});

test("a reload restarts the controllers and the registry instead of running them twice", async () => {
  const { owner, client, get, counts } = await start();
  for (const principal of ["User:a", "User:b"]) {
    await get("/reload");
    await client.accessTokens.create({ principal });
    expect((await owner.registry.get("default")).value.name).toBe("default");
    expect(await counts()).toMatchObject({ secondInstances: 0 });
  }
  const tokens = await client.accessTokens.list().all();
  expect(tokens.map(({ principal }) => principal).sort()).toEqual([
    "User:a",
    "User:admin",
    "User:b",
  ]);
});
