/**
 * The commands of the README and of the Cloudflare guide, with a stock broker. The imitated
 * platform stands in for `wrangler deploy`.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { bootstrapTokenIn } from "../../host/storage/secrets/secret-sources.ts";
import { GuideShell, replaced } from "../docs/guide-shell.ts";
import { startPrintedBroker } from "../docs/printed-broker.ts";
import { sendReadmeRequests } from "../docs/readme-requests.ts";
import { MAIN, ROOT, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { platformOf } from "./hosted-cluster.ts";

const GUIDE = "docs/operating/cloudflare.md";

/** The indented lines between a heading and the next one. */
function commandsOf(document: string, heading: string): string[] {
  const sections = readFileSync(join(ROOT, document), "utf8").split(/^#+ /m);
  const section = sections.find((one) => one.startsWith(`${heading}\n`)) ?? "";
  return [...section.matchAll(/^ {4}(.+)$/gm)].map(([, command = ""]) => command);
}

test("the documented commands deploy, create a cluster and join a stock broker, which outlasts a restart and is fenced when it is killed", async (context) => {
  const { expect, onTestFinished } = context;
  const cwd = testFolder();
  const shell = new GuideShell(onTestFinished, { NODE_NO_WARNINGS: "1" });
  await shell.run(`cd ${cwd}; quorate() { ${process.execPath} ${MAIN} "$@"; }`);

  const [, writeSecret = "", ...deployment] = commandsOf("README.md", "Deploy to Cloudflare");
  const creation = [
    ...commandsOf(GUIDE, "Create a cluster"),
    ...commandsOf("docs/operating/cloudflare-production.md", "Secure the tokens"),
  ];
  const request = deployment.pop()!;
  expect(deployment).toEqual([
    "npx wrangler deploy --secrets-file deployment.env",
    "export PATH=$PWD/ops:$PATH",
    creation[0],
    "quorate smoke-test --url $QUORATE_URL",
    creation[1],
  ]);
  expect(commandsOf(GUIDE, "Deploy")).toEqual([
    "unset BOOTSTRAP_TOKEN",
    writeSecret,
    deployment[0],
  ]);
  await shell.run(writeSecret);
  const bootstrapToken = bootstrapTokenIn(join(cwd, "deployment.env"))!;
  const platform = await platformOf(context, { bootstrapToken });
  const { url } = platform;
  // For a loopback address, the commands read this file.
  await shell.run("cp deployment.env .dev.vars");

  const replacements = {
    "https://<your worker>": url,
    "cluster create": `cluster create --kafka-port ${await freeTriple()}`,
    "<ID of the first token>": '--yes "$(echo $FIRST_TOKEN | cut -c 4-15)"',
  };
  expect(creation).toHaveLength(7);
  for (const command of creation) {
    await shell.run('[ -n "$FIRST_TOKEN" ] || FIRST_TOKEN=$QUORATE_TOKEN');
    await shell.run(replaced(command, replacements));
  }
  expect(JSON.parse(await shell.run(request))).toMatchObject({ data: [{ kind: "KafkaCluster" }] });

  await shell.run(`mkdir -p .wrangler/quorate
    ID=$(curl -sS $QUORATE_URL/v1/metadata/id | jq -r .id)
    echo "QUORATE_TOKEN=$QUORATE_TOKEN CLUSTER_URL=$QUORATE_URL/v3/clusters/$ID" >.wrangler/quorate/env`);
  // The broker of the README sends one heartbeat, and a busy machine could outlast its session.
  const setSessionMs = (ms: number) =>
    shell.run(`quorate cluster update default --property broker.session.timeout.ms=${ms}`);
  await setSessionMs(600_000);
  await sendReadmeRequests(cwd);
  await setSessionMs(9000);

  const [bridgeCommand = ""] = commandsOf(GUIDE, "Connect a broker");
  const env = { QUORATE_URL: url };
  const bridge = await runUntil([MAIN, ...bridgeCommand.split(" ").slice(1)], "Press Ctrl-C", {
    cwd,
    env,
  });
  const { broker, session } = await startPrintedBroker(bridge.output(), cwd);
  await platform.restartObjects();
  const topic = { partitions: 1, replicationFactor: 1 };
  await expect
    .poll(
      () =>
        session
          .createTopic("restarted", topic)
          .catch(() => session.describeTopic("restarted"))
          .then(() => true),
      { timeout: 120_000 },
    )
    .toBe(true);
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });

  await broker.kill();
  await expect.poll(() => shell.run("quorate broker list")).toMatch(/^11 +fenced/m);
});
