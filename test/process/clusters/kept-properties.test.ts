/** A deployment that leaves a property out removes no protection. Each `deploy` is a deployment. */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { testFolder } from "../../support/command.ts";
import { PROTECTIONS, protectionsOf } from "../../support/kept-cluster.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { execute } from "../transfer/kafka-files.ts";

const script = await bundleWorker(
  fileURLToPath(new URL("./registryless-worker.ts", import.meta.url)),
);
const REGISTRY_DOWN = { REGISTRY_DOWN: "true" };
const POLL = { timeout: 30_000 };

/** Creates the default cluster. `redeploy` replaces its deployment. */
async function deployed(properties: Record<string, string>) {
  let current = await deploy({ script, vars: { CONTROLLER_PROPERTIES: properties } });
  const { token } = await current.create("default", { size: 1 });
  return {
    async redeploy(CONTROLLER_PROPERTIES: Record<string, string>, vars = {}) {
      await current.close();
      const { folder } = current;
      current = await deploy({ script, folder, vars: { CONTROLLER_PROPERTIES, ...vars } });
      return current;
    },
    client: () => new QuorateClient({ url: current.url, token }),
    protections: () => protectionsOf(current.url, token),
  };
}

test("the protections stay until a deployment names another value, or an update removes them", async () => {
  const { redeploy, protections } = await deployed(PROTECTIONS);
  await redeploy({}, REGISTRY_DOWN);
  expect(await protections()).toEqual([PROTECTIONS]);

  await redeploy({ "authorizer.class.name": "", "default.replication.factor": "3" });
  const { "authorizer.class.name": _, "super.users": ___, ...others } = PROTECTIONS;
  const changed = { ...others, "default.replication.factor": "3" };
  expect(await protections()).toEqual([changed]);

  const { owner } = await redeploy({});
  expect(await protections()).toEqual([changed]);
  const properties = { "delete.topic.enable": null };
  const { value } = await owner.registry.update("default", { properties });
  const { "delete.topic.enable": __, ...rest } = changed;
  expect([value.properties, value.kept_properties]).toEqual([
    {},
    { ...rest, "authorizer.class.name": "" },
  ]);
  expect(await protections()).toEqual([rest]);
});

test("a new voter gets the protections of a deployment that the registry never saw", async () => {
  const { redeploy, protections, client } = await deployed({});
  await redeploy(PROTECTIONS, REGISTRY_DOWN);
  expect(await protections()).toEqual([PROTECTIONS]);
  await redeploy({});
  // The request is refused until the new controller has caught up.
  await expect.poll(() => client().quorum.addVoter({ controller_id: 4, port: 9096 })).toBeDefined();
  await expect.poll(protections, POLL).toEqual([PROTECTIONS, PROTECTIONS]);
});

test("a deployment that would lock the administrator out changes nothing", async () => {
  const { redeploy, protections, client } = await deployed(PROTECTIONS);
  await redeploy({ "super.users": "User:other" });
  expect(await protections()).toEqual([PROTECTIONS]);
  const { voters } = (await client().quorum.diagnostics()).value;
  expect(voters[0]?.probe?.configuration_warnings.join()).toContain("Invalid super.users");
  await redeploy({});
  expect(await protections()).toEqual([PROTECTIONS]);
});

test("a restore brings the protections into a deployment that names only some of them", async () => {
  const { redeploy, client } = await deployed(PROTECTIONS);
  await redeploy({});
  const file = join(testFolder(), "backup");
  await saveBackup(client(), file);
  const named = { "default.replication.factor": "3" };
  const { url } = await deploy({ script, vars: { CONTROLLER_PROPERTIES: named } });
  const target = new QuorateClient({ url, token: DEPLOYMENT_TOKEN });
  const { token } = await execute(file, { client: target });
  const restored = { ...PROTECTIONS, ...named };
  await expect
    .poll(() => protectionsOf(url, String(token)), POLL)
    .toEqual([restored, restored, restored]);
});

test("a restore makes the administrator a super user only if the operator accepts that", async () => {
  const properties = { ...PROTECTIONS, "super.users": "User:alice" };
  const open = { ...properties, "quorate.http.authentication.required": "false" };
  const source = await deploy({ script, vars: { CONTROLLER_PROPERTIES: open } });
  const anonymous = new QuorateClient({ url: source.url });
  await anonymous.cluster.create({ size: 1 });
  const file = join(testFolder(), "backup");
  await saveBackup(anonymous, file);
  const { url, owner: client } = await deploy({ script, vars: { CONTROLLER_IDS: "1" } });
  await expect(execute(file, { client })).rejects.toThrow("--accept unprotected");
  const accept = ["unverified", "source-running", "unprotected"] as const;
  const { token } = await execute(file, { client, accept });
  await expect
    .poll(() => protectionsOf(url, String(token)), POLL)
    .toEqual([{ ...properties, "super.users": "User:alice;User:admin" }]);
});
