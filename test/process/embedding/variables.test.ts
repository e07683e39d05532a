/** The Worker with the variables and bindings that reach it in other people's projects. */

import { expect, test } from "vitest";
import { builtWorker } from "#worker";
import { requireValidConfig } from "../../../cli/deploy/config-mistakes.ts";
import type { Diagnostics } from "../../../cli/doctor/facts.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

/** Expects that `deploy check` and the log have the same message as the API. */
async function expectEverywhere(message: string, config: object, lines: readonly object[]) {
  expect(() => requireValidConfig("file", config)).toThrow(new Error(`file: ${message}`));
  const warning = expect.objectContaining({ event: "configuration-warning", reason: message });
  await expect.poll(() => lines).toContainEqual(warning);
}

test("a bootstrap token in the Secrets Store is refused, and its JSON is not a password", async () => {
  const stored = { store_id: "store", secret_name: "quorate" };
  const worker = { bindings: {}, secretsStoreSecrets: { BOOTSTRAP_TOKEN: stored } };
  const { url, lines } = await deploy({ worker });
  const message =
    "Invalid BOOTSTRAP_TOKEN: expected text, and Quorate cannot read the Secrets Store. Remove the binding or variable, and run `npx wrangler secret put BOOTSTRAP_TOKEN`.";
  for (const password of ["{}", DEPLOYMENT_TOKEN]) {
    const headers = { Authorization: `Basic ${btoa(`user:${password}`)}` };
    const response = await fetch(`${url}/registry/clusters`, { headers });
    expect([response.status, await response.json()]).toMatchObject([401, { message }]);
  }
  const config = { secrets_store_secrets: [{ binding: "BOOTSTRAP_TOKEN", ...stored }] };
  await expectEverywhere(message, config, lines);
});

test("properties in JSON text reach the controllers, and a bad grace period blocks only deletions", async () => {
  const vars = {
    CONTROLLER_COUNT: "1",
    CONTROLLER_PROPERTIES: '{ "delete.topic.enable": "false" }',
    DELETION_GRACE_SECONDS: "30d",
  };
  const { owner, create, lines } = await deploy({ vars });
  const message = "Invalid DELETION_GRACE_SECONDS: expected 0 to 999999999, without a unit.";
  const { client } = await create("one");
  await expectEverywhere(message, { vars }, lines);
  await expect(owner.registry.delete("one")).rejects.toMatchObject({ status: 500, message });
  await expect(client.topics.delete("orders")).rejects.toThrow("TOPIC_DELETION_DISABLED");
  expect((await client.quorum.diagnostics()).value.configuration_warnings).toEqual([message]);
});

test("the bootstrap token may end with a line break", async () => {
  const vars = { CONTROLLER_COUNT: "1", BOOTSTRAP_TOKEN: `${DEPLOYMENT_TOKEN}\n` };
  const { client } = await (await deploy({ vars })).create("one");
  expect((await client.caller()).value.principal).toBe("User:admin");
});

test("the diagnostics say that a new cluster has its whole history", async () => {
  const { client } = await (await deploy({ vars: { CONTROLLER_COUNT: "1" } })).create("one");
  const [voter] = (await client.quorum.diagnostics()).value.voters;
  expect(voter?.probe?.history).toEqual({ start_timestamp_ms: null, shortened_by: null });
});

test("a cluster that was created empty is not reported as missing", async () => {
  const { url, owner } = await deploy({ vars: { CONTROLLER_COUNT: "1" } });
  await owner.registry.register("one", {});
  const idOf = (cluster: string) => new QuorateClient({ url, cluster }).cluster.id();
  await expect(idOf("one")).rejects.toThrow("Cluster one is still empty.");
  await expect(idOf("two")).rejects.toThrow("Cluster two does not exist");
});

test("a misspelled property is reported, and stops nothing", async () => {
  const vars = { CONTROLLER_COUNT: "1", CONTROLLER_PROPERTIES: '{"delete.topics.enable":"false"}' };
  const { create, lines } = await deploy({ vars });
  const message =
    "Unknown property delete.topics.enable. docs/reference/properties.md lists the allowed ones.";
  const { client } = await create("one");
  await expectEverywhere(message, { vars }, lines);
  expect((await client.quorum.diagnostics()).value.configuration_warnings).toEqual([message]);
});

test("nothing is served without the properties if they are invalid", async () => {
  const vars = { CONTROLLER_PROPERTIES: "delete.topic.enable=false" };
  const { create, lines } = await deploy({ vars });
  const message =
    "Invalid CONTROLLER_PROPERTIES: expected a table of names and values, or a JSON object.";
  await expect(create("one")).rejects.toMatchObject({ status: 500, message });
  await expectEverywhere(message, { vars }, lines);
});

test("a Worker may have its own bindings named CLUSTER and DIALER", async () => {
  const service = () => new Response();
  const worker = { serviceBindings: { CLUSTER: service, DIALER: service } };
  const { owner, create } = await deploy({ vars: { CONTROLLER_COUNT: "1" }, worker });
  const { client } = await create("one");
  expect(await client.topics.list().all()).toEqual([]);
  expect((await owner.registry.get("one")).value.state).toBe("active");
});

/** Stands for a zone that can remove the address, and for a Worker that passes other properties. */
async function deployBehindWorker() {
  const front = `import quorate from "./quorate.js";
    export * from "./quorate.js";
    export default { fetch(received, env, ctx) {
      const { url, headers } = received;
      const request = headers.has("Local") ? new Request(url, { headers }) : new Request(received);
      if (headers.has("Hidden")) request.headers.delete("CF-Connecting-IP");
      return quorate.fetch(request, { ...env, CONTROLLER_PROPERTIES: {} }, ctx);
    } };`;
  const modules = [
    { type: "ESModule", path: "front.js", contents: front },
    { type: "ESModule", path: "quorate.js", contents: await builtWorker() },
  ];
  const properties = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" };
  const vars = { CONTROLLER_COUNT: "1", CONTROLLER_PROPERTIES: properties };
  const { url, create, lines } = await deploy({ vars, worker: { script: undefined, modules } });
  const { client, token: admin } = await create("default");
  const get = (path: string, token: string, headers = {}) =>
    fetch(`${url}/kafka/v3/clusters/same/${path}`, {
      headers: { Authorization: `Bearer ${token}`, ...headers },
    });
  return { client, admin, get, lines };
}

test("a request from the internet without an address is not local, and is reported", async () => {
  const { client, admin, get, lines } = await deployBehindWorker();
  const principal = "User:inside";
  await client.acls.create({
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    operation: "DESCRIBE",
    permission: "ALLOW",
    principal,
    host: "127.0.0.1",
  });
  const { access_token: token } = (await client.accessTokens.create({ principal })).value;
  const report = async (headers: object) =>
    ((await (await get("quorum/diagnostics", admin, headers)).json()) as Diagnostics)
      .configuration_warnings;
  const warnings = () => lines.filter(({ event }) => event === "configuration-warning");
  expect((await get("quorum", token, { Hidden: "1", Local: "1" })).status).toBe(200);
  expect([await report({}), warnings()]).toEqual([[], []]);

  expect((await get("quorum", token, { Hidden: "1" })).status).toBe(403);
  const reason = expect.stringContaining("lack the header CF-Connecting-IP");
  expect(await report({ Hidden: "1" })).toEqual([reason]);
  await expect.poll(warnings).toMatchObject([{ reason }]);
});

test("a backup and a copy record the controllers' authorizer, not the gateway's", async () => {
  const { admin, get } = await deployBehindWorker();
  for (const path of ["backup", "quorum/members/3000/copy"]) {
    const [header = ""] = (await (await get(path, admin)).text()).split("\n");
    expect(JSON.parse(header), path).toMatchObject({ has_authorizer: true });
  }
});
