/**
 * The requests of the README under Miniflare, with the bindings, variables and flags of
 * wrangler.toml.
 */

import { join } from "node:path";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { expect, onTestFinished, test } from "vitest";
import { experimental_readRawConfig as readConfig } from "wrangler";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import type { Step } from "../../docs/guide-shell.ts";
import { readmeSteps } from "../../docs/readme-requests.ts";
import { ROOT } from "../../support/command.ts";
import { RequestShell } from "./request-shell.ts";

/**
 * The broker of the README sends one heartbeat. On a busy machine the default session could end
 * before the next request.
 */
const LONG_SESSIONS = { "broker.session.timeout.ms": "600000" };

async function deploy(bootstrapToken: string): Promise<URL> {
  const { rawConfig: config } = readConfig({ config: join(ROOT, "wrangler.toml") });
  expect(config.main, "the module that crashing-worker.ts wraps").toBe("workers/index.ts");
  const sqliteClasses = config.migrations!.flatMap((one) => one.new_sqlite_classes ?? []);
  const objects = config.durable_objects!.bindings!.map(({ name, class_name: className }) => [
    name,
    { className, useSQLite: sqliteClasses.includes(className) },
  ]);
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      script: await bundleWorker(join(import.meta.dirname, "crashing-worker.ts")),
      modules: true,
      cf: false,
      compatibilityDate: config.compatibility_date!,
      compatibilityFlags: config.compatibility_flags!,
      durableObjects: Object.fromEntries(objects),
      bindings: {
        ...config.vars,
        CONTROLLER_PROPERTIES: {
          ...(config.vars!.CONTROLLER_PROPERTIES as Record<string, string>),
          ...LONG_SESSIONS,
        },
        BOOTSTRAP_TOKEN: bootstrapToken,
      },
      handleStructuredLogs: ({ message }: { readonly message: string }) => {
        if (process.env.QUORATE_TEST_LOG !== undefined) process.stderr.write(`${message}\n`);
      },
    }),
  );
  onTestFinished(() => miniflare.dispose());
  return miniflare.ready;
}

test("the requests of the README get their responses, and again after a crash of the active controller", async () => {
  const bootstrapToken = newSecret();
  const { origin } = await deploy(bootstrapToken);
  const deployment = new QuorateClient({ url: origin, token: bootstrapToken });
  const { access_token, metadata } = (await deployment.cluster.create({})).value;
  const variables = `QUORATE_TOKEN=${access_token}\nCLUSTER_URL=${metadata.self}`;
  const shell = new RequestShell({ ".wrangler/quorate/env": variables });
  const steps = readmeSteps();
  const stepWith = (text: string): Step => steps.find(({ command }) => command.includes(text))!;
  const check = async ({ command, expected = "" }: Step): Promise<void> => {
    expect(await shell.run(command), command).toBe(expected);
  };
  const quorum = async () => JSON.parse(await shell.run("api quorum"));
  expect(steps.filter(({ expected }) => expected !== undefined)).toHaveLength(4);

  const deletion = stepWith("-X DELETE");
  for (const step of steps.slice(0, steps.indexOf(deletion))) await check(step);

  const before = await quorum();
  expect(before.voters).toHaveLength(3);
  const crash = `${origin}/crash/${before.leader_id}`;
  expect(await shell.run(`curl -X PUT ${crash}`)).toBe("true");
  await expect.poll(async () => (await quorum()).leader_id).not.toBe(before.leader_id);
  expect((await quorum()).leader_epoch).toBeGreaterThan(before.leader_epoch);

  // The new leader has the broker and the topic, and commits a change with the one remaining
  // follower.
  for (const step of steps.slice(steps.indexOf(stepWith("/partitions/0")))) await check(step);
  for (const step of steps) await check(step);
});
