/** `quorate cluster update` and its route, in a deployment under Miniflare. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { MAIN } from "../../support/command.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

test("updates keep the properties that they do not name, even concurrently, and the command prints each change", async () => {
  const { url, owner, create } = await deploy();
  const { registry } = owner;
  const kept = { "delete.topic.enable": "false" };
  await create("team", { size: 1, properties: kept });
  const stored = async () => (await registry.get("team")).value.properties;

  const added = { "num.partitions": "2", "min.insync.replicas": "2" };
  await Promise.all(
    Object.entries(added).map(([name, value]) =>
      registry.update("team", { properties: { [name]: value } }),
    ),
  );
  expect(await stored()).toEqual({ ...kept, ...added });

  const update = (...options: string[]) =>
    promisify(execFile)(process.execPath, [MAIN, "cluster", "update", "team", ...options], {
      env: { ...process.env, QUORATE_URL: url, BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN },
    });
  const { stdout } = await update(
    "--property=num.partitions=3",
    "--property=default.replication.factor=3",
    "--remove-property=min.insync.replicas",
    "--remove-property=super.users",
  );
  expect(stdout.split("\n").slice(0, 4)).toEqual([
    'Changed num.partitions from "2" to "3".',
    'Set default.replication.factor to "3".',
    'Removed min.insync.replicas, which was "2".',
    "Nothing to remove: the cluster does not set super.users itself.",
  ]);
  const ignored = await update("--property=min.insync.replicas=3");
  expect(ignored.stdout.split("\n").slice(0, 2)).toEqual([
    'Set min.insync.replicas to "3".',
    "This property does not change the min.insync.replicas that the brokers of an existing cluster apply. To change that, run `quorate config set min.insync.replicas=<n> --broker-defaults`.",
  ]);
  await update("--remove-property=min.insync.replicas");
  await expect(
    update("--property=num.partitions=4", "--remove-property=num.partitions"),
  ).rejects.toThrow("Cannot both set and remove num.partitions.");
  expect(await stored()).toEqual({
    ...kept,
    "num.partitions": "3",
    "default.replication.factor": "3",
  });
});
