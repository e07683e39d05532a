/** The Worker under Miniflare with wrong bindings, and below a path. */

import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { expect, onTestFinished, test } from "vitest";
import { builtWorker } from "#worker";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { WORKER_OPTIONS } from "../../harness/deployment/miniflare-options.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

const { CONTROLLER, REGISTRY } = WORKER_OPTIONS.durableObjects;

async function start(changes: object) {
  const lines: string[] = [];
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      script: await builtWorker(),
      ...WORKER_OPTIONS,
      bindings: { BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN },
      handleStructuredLogs: ({ message }: { readonly message: string }) => void lines.push(message),
      ...changes,
    }),
  );
  onTestFinished(() => miniflare.dispose().catch(() => undefined));
  const { origin: url } = await miniflare.ready;
  return { lines, client: new QuorateClient({ url, token: DEPLOYMENT_TOKEN }) };
}

test.each([
  [
    "The Durable Object binding REGISTRY is missing. Bind the class RegistryObject under exactly this name.",
    { CONTROLLER },
  ],
  [
    "The Durable Object binding CONTROLLER is missing. Bind the class ControllerObject under exactly this name.",
    { CONTROLLERS: CONTROLLER, REGISTRY },
  ],
  [
    'The Durable Objects of the binding REGISTRY have no SQLite storage. Set storage = "sqlite" in [exports.RegistryObject], list RegistryObject in new_sqlite_classes of a migration, or set useSQLite in Miniflare.',
    { CONTROLLER: "ControllerObject", REGISTRY: "RegistryObject" },
  ],
  [
    'The Durable Objects of the binding CONTROLLER have no SQLite storage. Set storage = "sqlite" in [exports.ControllerObject], list ControllerObject in new_sqlite_classes of a migration, or set useSQLite in Miniflare.',
    { CONTROLLER: "ControllerObject", REGISTRY },
  ],
  [
    "The binding REGISTRY has the wrong class. Bind it to RegistryObject of quorate/worker.",
    { CONTROLLER: REGISTRY, REGISTRY: CONTROLLER },
  ],
  [
    "The binding CONTROLLER has the wrong class. Bind it to ControllerObject of quorate/worker.",
    { CONTROLLER: REGISTRY, REGISTRY },
  ],
])("the response and the log say: %s", async (message, durableObjects) => {
  const { client, lines } = await start({ durableObjects });
  await expect(client.cluster.create({})).rejects.toMatchObject({ status: 500, message });
  await expect
    .poll(() => lines.join("\n"))
    .toContain(`{"event":"configuration-warning","reason":${JSON.stringify(message)}`);
});

test("the Worker starts with the oldest compatibility date that it names", async () => {
  await expect(start({ compatibilityDate: "2025-05-04", compatibilityFlags: [] })).rejects.toThrow(
    "Quorate needs a compatibility_date of 2025-05-05 or later.",
  );
  const { client } = await start({ compatibilityDate: "2025-05-05", compatibilityFlags: [] });
  expect((await client.cluster.create({ cluster_id: "old" })).value.cluster_id).toBe("old");
});

test("an invalid base path is named", async () => {
  const { client } = await start({ bindings: { QUORATE_BASE_PATH: "/q/" } });
  await expect(client.cluster.id()).rejects.toMatchObject({
    status: 500,
    message:
      "Invalid QUORATE_BASE_PATH: expected a path such as /quorate, without a slash at its end.",
  });
});

test("all links have the base path, whether or not a router has removed it", async () => {
  const { url, owner, create } = await deploy({
    vars: {
      QUORATE_BASE_PATH: "/q",
      CONTROLLER_PROPERTIES: { "broker.session.timeout.ms": "600000" },
    },
  });
  const { token, client } = await create("one", { size: 1 });
  const listeners = [{ name: "PLAINTEXT", host: "kafka", port: 9092 }];
  const { value: broker } = await client.brokers.register({ broker_id: 11, listeners });
  const { broker_epoch } = broker;
  await client.brokers.heartbeat(11, { broker_epoch, current_metadata_offset: broker_epoch });
  for (const name of ["a", "b"]) await client.topics.create({ topic_name: name });
  expect((await owner.registry.get("one")).value.url).toBe(`${url}/q/clusters/one`);
  const topics = `${url}/q/clusters/one/kafka/v3/clusters/same/topics`;
  for (const base of [url, `${url}/q`]) {
    const { value } = await new QuorateClient({ url: base, cluster: "one", token }).topics
      .list({ pageSize: 1 })
      .first();
    expect(value.data[0]!.metadata.self).toBe(`${topics}/a`);
    expect(value.metadata.next?.split("?")[0]).toBe(topics);
    const page = await (await fetch(`${base}/clusters/one/topics`)).text();
    const [, script] = /src="(\/q\/assets\/[^"]+)"/.exec(page) ?? [];
    expect((await fetch(url + script)).headers.get("Content-Type")).toContain("text/javascript");
  }
});
