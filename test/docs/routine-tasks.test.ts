/**
 * Growing a quorum, finishing a Kafka upgrade, and tokens for jobs, as the guides describe them.
 */

import { expect, test } from "vitest";
import { testFolder } from "../support/command.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../support/registry-deployment.ts";
import { examplesOf, shellIn, textOf } from "./guide-shell.ts";
import { procedureOf } from "./procedures/procedure.ts";

async function startCluster() {
  const vars = { CONTROLLER_COUNT: "1", CONTROLLER_LOCATIONS: "weur" };
  const { url, create } = await deploy({ vars });
  const { token } = await create("default");
  const shell = await shellIn(testFolder());
  await shell.run(
    `export QUORATE_URL=${url} QUORATE_TOKEN=${token} BOOTSTRAP_TOKEN=${DEPLOYMENT_TOKEN}`,
  );
  return { shell, url, create };
}

test("a cluster grows into three regions, and neither a shared region nor a smaller restore goes unnoticed", async () => {
  const { shell } = await startCluster();
  const examples = examplesOf("docs/operating/voters.md");
  const growth = examples.find(({ command }) => command.includes("voter add 3001"))!;
  await shell.checkLines(growth);
  expect(await shell.run("quorate voter list")).toContain(growth.output);
  expect(await shell.run("quorate voter replace 3002 3006 --yes")).toContain(
    "Regions: 3000 in weur, 3001 in eeur, 3006 in enam.\nVoters:",
  );
  expect(await shell.run("quorate voter replace 3006 3003 --region weur --yes")).toContain(
    "Regions: 3000 in weur, 3001 in eeur, 3003 in weur.\nWarning: controllers 3000, 3003 share the region weur, so an outage there stops the quorum.",
  );

  await shell.run("quorate backup grown.backup");
  const restore = (name: string) =>
    `quorate restore grown.backup --url $QUORATE_URL --cluster ${name} --accept unverified,source-running`;
  const plan = await shell.run(`! ${restore("small")} --execute`);
  expect(plan).toContain("Verdict: not ready. First resolve or accept: fewer-voters.");
  expect(plan).toContain("The source has 3 voters, but the new cluster would have only 1.");
  const follow = async (advice: string, name: string) => {
    const [, remedy = ""] = /`(quorate cluster create .*?)`/.exec(advice) ?? [];
    await shell.run(remedy.replace("<name>", name));
    expect(await shell.run(`${restore(name)} --execute`)).toContain("Formatted all controllers");
  };
  await follow(plan, "large");

  // --size does not accept an even number.
  await shell.run("quorate voter remove 3003 --yes && quorate backup grown.backup");
  await follow(await shell.run(`! ${restore("small")}`), "even");
}, 300_000);

test("the last step of a Kafka upgrade names the remaining features, and the jobs' tokens work", async () => {
  const { shell, url, create } = await startCluster();
  const upgrade = procedureOf(shell, "rolling-restart", "Finish a Kafka upgrade");
  const guide = textOf("docs/operating/rolling-restart.md");
  const shown = /^ {4}These features.*?\n\n/ms.exec(guide)![0].replaceAll(/^ {4}/gm, "").trim();
  expect(await upgrade.confirm("upgrade metadata.version")).toContain(shown);
  expect(await upgrade.run("feature list")).toContain(shown);
  for (const name of ["share", "streams"]) await upgrade.confirm(`upgrade ${name}`);
  expect(await upgrade.run("feature list")).not.toContain("below the defaults");

  const metrics = procedureOf(shell, "metrics", "Scrape the metrics");
  await metrics.run("acl allow");
  await shell.run(`MONITOR=$(${metrics.code("token create")})`);
  expect(
    await shell.run('curl -sf -H "Authorization: Bearer $MONITOR" $QUORATE_URL/metrics'),
  ).toContain("quorate_controller_up");
  const { token } = await create("staging");
  const path = metrics.code("metrics_path:").replace("metrics_path: ", "");
  const scrape = (secret: string) =>
    fetch(url + path, { headers: { Authorization: `Bearer ${secret}` } });
  expect(await (await scrape(token)).text()).toContain("activecontrollercount");
  expect((await scrape(await shell.run("echo $MONITOR"))).status).toBe(401);
  await expect(shell.run("QUORATE_TOKEN=$MONITOR quorate backup job.backup")).rejects.toThrow(
    "CLUSTER_ACTION",
  );
  const createToken = procedureOf(shell, "backup", "Back up to a file").code("token create");
  expect(await shell.run(`QUORATE_TOKEN=$(${createToken}) quorate backup job.backup`)).toContain(
    "Saved cluster",
  );
}, 300_000);
