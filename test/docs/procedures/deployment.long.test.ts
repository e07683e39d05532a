/** Procedures in prose for a deployment without brokers, under Miniflare. */

import { globSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { buildBridge } from "../../../tools/build/package.ts";
import { Link } from "../../harness/network/link.ts";
import { ROOT, testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { shellIn, textOf } from "../guide-shell.ts";
import { addKafkaScripts } from "../kafka-scripts.ts";
import { PATIENCE, procedureOf } from "./procedure.ts";

async function startCluster() {
  const deployment = await deploy();
  const { token, client } = await deployment.create("default");
  const shell = await shellIn(testFolder());
  await shell.run(`export QUORATE_URL=${deployment.url} QUORATE_TOKEN=${token}`);
  return { ...deployment, client, shell };
}

test("a new token ends a 401, a role ends a 403, and waiting ends a 429", async () => {
  const { url, shell } = await startCluster();
  const page = procedureOf(shell, "troubleshooting", "Requests fail");
  const read = (token: string) => new QuorateClient({ url, token, maxTries: 1 }).quorum.get();
  await expect(read(DEPLOYMENT_TOKEN)).rejects.toMatchObject({ status: 401 });
  const token = await shell.run(`${page.code("token create", "User:bob")} 2>/dev/null`);
  const message = expect.stringContaining("DESCRIBE");
  await expect(read(token)).rejects.toMatchObject({ status: 403, message });
  await page.run("acl allow");
  expect(await page.run("acl list")).toMatch(/^User:bob .*DESCRIBE/m);
  expect((await read(token)).value.voters).toHaveLength(3);

  const listClusters = async (secret: string) => {
    const init = { headers: { Authorization: `Bearer ${secret}` } };
    const response = await fetch(`${url}/registry/clusters`, init);
    const wait = response.headers.get(page.code("Retry-After"));
    return { status: response.status, wait, text: await response.text() };
  };
  const afterFailures = async () => {
    await Promise.all(Array.from({ length: 20 }, () => listClusters("wrong")));
    return await listClusters(DEPLOYMENT_TOKEN);
  };
  await expect.poll(afterFailures, { ...PATIENCE, interval: 1 }).toEqual({
    status: 429,
    wait: expect.stringMatching(/^\d+$/),
    text: expect.stringContaining("failed authentications"),
  });
  await expect.poll(() => listClusters(DEPLOYMENT_TOKEN), PATIENCE).toMatchObject({ status: 200 });
});

test("a controller that has lost its storage is reported as empty, and is replaced", async () => {
  const { folder, shell, close } = await startCluster();
  const acls = await shell.run("quorate acl allow User:bob --monitor");
  await close();
  const databases = globSync("**/*ControllerObject/*.sqlite", { cwd: folder });
  const lost = databases.find((path) => /\w{64}\./.test(path));
  for (const path of globSync(`${lost}*`, { cwd: folder })) rmSync(join(folder, path));
  await shell.run(`QUORATE_URL=${(await deploy({ folder })).url}`);

  const page = procedureOf(shell, "troubleshooting", "A controller is empty");
  await page.poll("quorate status").toMatch(/^Leader +controller.*controller-empty/ms);
  const [, id] = /Controller (\d): controller-empty/.exec(await shell.run("! quorate status"))!;
  await page.confirm("voter replace", id!);
  await expect.poll(() => page.run("quorate status"), PATIENCE).not.toContain("controller-empty");
  expect(await shell.run("quorate acl list")).toBe(acls);
});

test("a second cluster is created, changed, deleted, brought back and purged", async () => {
  const { url, owner } = await deploy();
  const shell = await shellIn(testFolder());
  await shell.run(`export BOOTSTRAP_TOKEN=${DEPLOYMENT_TOKEN}`);
  const replacements = { "https://<your worker>": url, 9193: await freeTriple() };
  const use = procedureOf(shell, "cloudflare-production", "Create and use a cluster", replacements);
  for (const words of ["export QUORATE_URL", "cluster create"]) await use.run(words);
  await shell.run(`${use.code("quorate bridge")} >bridge.log 2>&1 &`);
  await expect.poll(() => shell.run("cat bridge.log"), PATIENCE).toContain("Press Ctrl-C");

  const { code } = procedureOf(shell, "cloudflare-production", "Change and delete clusters");
  await shell.run(`quorate cluster ${code("--expires-in", "staging", 86_400)}`);
  expect((await owner.registry.get("staging")).value.expiry_timestamp_ms).toBeGreaterThan(
    Date.now(),
  );
  await shell.run(`quorate cluster ${code("delete <", "staging")} --yes`);
  expect(await shell.run(`quorate cluster ${code("list")}`)).toMatch(/^staging .*deleted/m);
  await shell.run(`quorate cluster ${code("undelete", "staging")}`);
  await use.poll("quorate status").toMatch(/^Leader +controller/m);
  await shell.run(`quorate cluster ${code("--purge", "staging")} --yes`);
  expect(await owner.registry.list().all()).toEqual([]);
});

/** Creates a cluster, and installs its bridge as a service that connects to `url`. */
async function installBridge({ create }: Awaited<ReturnType<typeof deploy>>, url: string) {
  const port = await freeTriple();
  const { token } = await create("default", { first_port: port });
  const root = testFolder();
  const shell = await shellIn(root);
  await addKafkaScripts(shell);
  await buildBridge(join(root, "quorate-bridge.cjs"));
  const paths = { "/etc/": `${root}/etc/`, "/usr/local/": `${root}/usr/local/` };
  writeFileSync(join(root, "quorate-bridge.service"), textOf("ops/quorate-bridge.service", paths));
  const replacements = { ...paths, "https://<your worker>": url, " -o quorate": "", 9093: port };
  const page = procedureOf(
    shell,
    "cloudflare-production",
    "Run the bridge as a service",
    replacements,
  );
  await shell.run(`. ${ROOT}/test/docs/service-commands.sh; MACHINE=${root} UNIT=quorate-bridge
    export QUORATE_URL=${url} QUORATE_TOKEN=${token}; mkdir -p etc/default etc/systemd/system
    quorate token create --principal Broker:bridge >bridge.token`);
  for (const words of ["useradd", "-m 644", "-m 600", "echo ", "cp ", "systemctl"])
    await page.run(words);
  await expect.poll(() => shell.run("journalctl"), PATIENCE).toContain("Press Ctrl-C");
  return { root, shell, page, paths, port };
}

test("the installed unit runs the bridge, which takes a new token without a restart", async () => {
  const deployment = await deploy();
  const { shell, page } = await installBridge(deployment, deployment.url);
  const [createToken] = /^.*>bridge-new\.token.*$/m.exec(
    textOf("docs/operating/access-control.md"),
  )!;
  await shell.run(`${createToken} && cp bridge-new.token etc/quorate/bridge.token`);
  await shell.run("quorate token revoke --yes -- $(cut -c 4-15 bridge.token)");
  const describe = `kafka-metadata-quorum.sh ${page.code("--bootstrap-controller")} describe --status`;
  expect(await shell.run(describe)).toMatch(/^LeaderId:\s+[123]$/m);
  await shell.run("systemctl stop quorate-bridge");
});

test("a bridge moves to the Worker's new address, and the old one is turned off", async () => {
  const deployment = await deploy();
  const oldAddress = new Link();
  onTestFinished(() => oldAddress.close());
  const [oldPort = 0] = await freePorts(1);
  await oldAddress.listen(LOOPBACK, oldPort, Number(new URL(deployment.url).port));
  const oldUrl = `http://${LOOPBACK}:${oldPort}`;
  const { root, shell, paths, port } = await installBridge(deployment, oldUrl);
  const page = procedureOf(shell, "cloudflare-production", "Change the Worker's address", {
    ...paths,
    "https://quorate.example.com": deployment.url,
  });
  // Wrangler would run this check, and then change the addresses.
  const deployWith = (workersDev: string) => {
    const settings = `${workersDev}\n${page.code("routes =")}`;
    const config = textOf("wrangler.toml", { "workers_dev = true": settings });
    writeFileSync(join(root, "wrangler.toml"), config);
    return shell.run("quorate deploy check");
  };

  await expect(deployWith("")).rejects.toThrow("turns off the workers.dev address");
  await deployWith(page.code("workers_dev = true"));
  const smokeTest = `BOOTSTRAP_TOKEN=${DEPLOYMENT_TOKEN} ${page.code("smoke-test")}`;
  expect(await shell.run(smokeTest)).toContain("The deployment works.");
  for (const words of ["curl", "systemctl restart"]) await page.run(words);
  await page.poll("journalctl").toContain(`${port} -> ${deployment.url}`);
  await page.run("export QUORATE_URL");
  await deployWith(page.code("workers_dev = false"));
  oldAddress.close();

  await page.run("broker list");
  const describe = `kafka-metadata-quorum.sh --bootstrap-controller ${LOOPBACK}:${port} describe --status`;
  expect(await shell.run(describe)).toMatch(/^LeaderId:\s+[123]$/m);
  await shell.run("systemctl stop quorate-bridge");
});
