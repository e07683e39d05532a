/** `MetadataCache` and `quorate watch` with a deployment under Miniflare. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { build } from "esbuild";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import { MAIN } from "../../support/command.ts";

let deployment: Deployment;
let token: string;
let client: QuorateClient;

beforeAll(async () => {
  deployment = await deploy({ controllerCount: 3 });
  token = await deployment.createCluster();
  client = new QuorateClient({ url: deployment.url, token });
});

afterAll(() => deployment.close());

const WORKER = `
  import { DurableObject } from "cloudflare:workers";
  import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";

  export class Copy extends DurableObject {
    cache = new MetadataCache(new QuorateClient({ url: this.env.URL, token: this.env.TOKEN }));

    async value(offset) {
      await this.cache.start();
      await this.cache.waitFor(offset);
      return this.cache.configs("BROKER", "").find(({ name }) => name === "log.roll.ms").value;
    }
  }

  export default {
    fetch: async (request, env) => new Response(await env.COPY.getByName("").value(Number(await request.text()))),
  };`;

test("a cache in a Durable Object stays current between its calls", async () => {
  const stdin = { contents: WORKER, resolveDir: import.meta.dirname };
  const bundle = await build({
    stdin,
    bundle: true,
    format: "esm",
    external: ["cloudflare:*"],
    write: false,
  });
  const worker = new Miniflare(
    convertV4MiniflareOptions({
      ...COMPATIBILITY,
      modules: true,
      cf: false,
      script: bundle.outputFiles[0]?.text ?? "",
      durableObjects: { COPY: { className: "Copy", useSQLite: true } },
      bindings: { URL: deployment.url, TOKEN: token },
    }),
  );
  onTestFinished(() => worker.dispose());
  for (const value of ["1000", "2000", "3000"]) {
    const { offset } = await client.clusterConfigs.set("log.roll.ms", value);
    const response = await fetch(await worker.ready, { method: "POST", body: String(offset) });
    expect(await response.text()).toBe(value);
  }
});

test("quorate watch prints the metadata and its changes, and fails when its token is revoked", async () => {
  const { value: own } = await client.accessTokens.create({ principal: "User:admin" });
  const first = await client.clusterConfigs.set("log.roll.ms", "4000");
  const env = { ...process.env, QUORATE_URL: deployment.url, QUORATE_TOKEN: own.access_token };
  const child = spawn(process.execPath, ["--no-warnings", MAIN, "watch", "--broker", "999"], {
    env,
  });
  onTestFinished(() => void child.kill());
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  const closed = once(child, "close");
  const expected: string[] = [];
  const printed: string[] = [];
  for await (const line of createInterface(child.stdout)) {
    if (!line.includes("log.roll.ms")) continue;
    if (printed.push(line) === 1) {
      const second = await client.clusterConfigs.set("log.roll.ms", "5000");
      expected.push(`${first.offset} +`, `${second.offset} ~`);
    } else await client.accessTokens.revoke(own.token_id);
  }
  expect(printed).toEqual([
    `${expected[0]} config of broker defaults: log.roll.ms 4000 (4 s)`,
    `${expected[1]} config of broker defaults: log.roll.ms 4000 (4 s) → 5000 (5 s)`,
  ]);
  expect([(await closed)[0], errors]).toEqual([77, expect.stringContaining("revoked")]);
});
