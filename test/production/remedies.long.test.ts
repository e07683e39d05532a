/**
 * The Cloudflare remedies in docs/operating/troubleshooting.md and faults.md. A restart of all
 * objects stands in for `wrangler deploy`.
 */

import { expect, type TestContext, test } from "vitest";
import { shellIn } from "../docs/guide-shell.ts";
import { PATIENCE, procedureOf } from "../docs/procedures/procedure.ts";
import { testFolder } from "../support/command.ts";
import { hostedCluster } from "./hosted-cluster.ts";

async function startCluster(context: TestContext) {
  const cluster = await hostedCluster(context, { publicOrigin: "https://quorate.example.com" });
  const shell = await shellIn(testFolder());
  await shell.run(`export QUORATE_URL=${cluster.url} QUORATE_TOKEN=${cluster.token}`);
  const acls = await shell.run("quorate acl allow User:bob --monitor");
  return {
    ...cluster,
    shell,
    async expectRepaired(): Promise<void> {
      await expect
        .poll(() => shell.run("quorate status"), PATIENCE)
        .toMatch(/^Leader +controller/m);
      expect(await shell.run("quorate acl list")).toBe(acls);
    },
  };
}

test("the leader returns after a spending limit, an incident and a new deployment", async (context) => {
  const cluster = await startCluster(context);
  const { shell, setConditions, expectRepaired } = cluster;
  const page = procedureOf(shell, "troubleshooting", "There is no active controller");
  await setConditions({ callError: "Exceeded the account's spending cap for Durable Objects." });
  await page.poll("quorate status").toContain("spending limit");
  await setConditions({ callError: null });
  await expectRepaired();

  await setConditions({ dropsPeerMessages: true });
  await page.poll("quorate status").toContain("No active controller");
  const { accessTokens } = cluster.clientOf(cluster.token);
  const refusal = { status: 503, message: expect.stringMatching(/nothing was changed/i) };
  await expect(accessTokens.create({ principal: "User:carol" })).rejects.toMatchObject(refusal);
  await setConditions({ dropsPeerMessages: false });
  await expectRepaired();
  expect(await shell.run("quorate token list")).not.toContain("User:carol");

  await cluster.stopClock((await cluster.client.quorum.get()).value.leader_id);
  await page.poll("quorate status").toContain("timers-stopped");
  await cluster.restartObjects();
  await expectRepaired();
}, 900_000);

test("a controller that stays down after a deployment is moved to another region", async (context) => {
  const { shell, setConditions, restartObjects, expectRepaired } = await startCluster(context);
  await setConditions({ lostIds: [3] });
  await restartObjects();
  await expect
    .poll(() => shell.run("! quorate status"), PATIENCE)
    .toMatch(/^Leader +controller.*Controller 3: controller-down/ms);
  const page = procedureOf(shell, "faults", "controller-down");
  await expect(page.confirm("voter replace", 3, 4, "apac")).rejects.toThrow(
    page.code("could not be deleted"),
  );
  expect(await page.run("voter list")).toContain("Voters: 1, 2, 4. The quorum survives 1 failure.");
  await expectRepaired();
  await setConditions({ lostIds: [] });
  expect(await page.confirm("voter remove", 3)).toContain("its storage is deleted");
});

test("a controller that cannot be reached for its replacement gets a successor with another ID", async (context) => {
  const { shell, setConditions, restartObjects, expectRepaired } = await startCluster(context);
  await setConditions({ lostIds: [3] });
  await restartObjects();
  await expect.poll(() => shell.run("quorate voter list"), PATIENCE).toMatch(/^3 .* no\b/m);
  const page = procedureOf(shell, "voters", "On Cloudflare");
  await expect(shell.run("quorate voter replace 3 --yes")).rejects.toThrow(
    page.code("could not be deleted"),
  );
  expect(await page.run("voter add")).toContain(
    "Voters: 1, 2, 3003. The quorum survives 1 failure.",
  );
  await expectRepaired();
});

test("doctor finds a distant leader, and commits get faster under another leader", async (context) => {
  const { shell, setConditions, expectRepaired } = await startCluster(context);
  const page = procedureOf(shell, "troubleshooting", "Changes are slow");
  // A busy machine can exceed the doctor's 50 ms by itself, so the test does not wait for `ok`.
  const reportedWaitMs = async () => {
    const report = await shell.run(`${page.code("quorate doctor")} || true`);
    return /^ok +round-trips/m.test(report) ? 0 : Number(/commit waits (\d+) ms/.exec(report)?.[1]);
  };
  const underDistantLeader = async () => {
    await setConditions({ oneWayMs: {} });
    await page.run("voter lead", 3);
    await setConditions({ oneWayMs: { "1-3": 150, "2-3": 150 } });
    return await reportedWaitMs();
  };
  await expect.poll(underDistantLeader, PATIENCE).toBeGreaterThan(250);
  await page.run("voter lead", 1);
  await expect.poll(reportedWaitMs, PATIENCE).toBeLessThan(250);
  expect(await page.confirm("voter replace", 3, 4, "weur")).toContain("Voters: 1, 2, 4.");
  await expectRepaired();
});
