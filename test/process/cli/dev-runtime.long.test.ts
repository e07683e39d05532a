/** What `npm start` must do itself, because it runs Miniflare without `wrangler dev`. */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wranglerPath } from "../../../cli/deploy/wrangler.ts";
import { DEV_GLOBAL } from "../../../workers/bindings/host.ts";
import { MAIN, quorate, runUntil, testFolder } from "../../support/command.ts";
import { OFFLINE, project, startDev } from "../../support/dev-project.ts";
import { freeTriple } from "../../support/free-triple.ts";

/** A project whose Worker runs `statements` before it passes a request to Quorate. */
function projectWith(statements: string): string {
  const cwd = project(1);
  const config = join(cwd, "wrangler.toml");
  writeFileSync(config, readFileSync(config, "utf8").replace("workers/index.ts", "own.js"));
  writeFileSync(
    join(cwd, "own.js"),
    `import quorate from "./workers/index.ts";
    export * from "./workers/index.ts";
    export default { async fetch(request, env, ctx) {
      const { pathname } = new URL(request.url);
      ${statements}
      return quorate.fetch(request, env, ctx);
    } };`,
  );
  return cwd;
}

test("links stay local with a custom domain, no traces are stored, and wrangler dev has the same data", async () => {
  const cwd = project(1);
  const route = '[[routes]]\npattern = "kafka.example.com"\ncustom_domain = true\n';
  appendFileSync(join(cwd, "wrangler.toml"), route);
  const { url, httpPort, client, token, stop } = await startDev([], cwd);
  const { cluster_id, metadata } = (await client.quorum.get()).value;
  expect(new URL(metadata.self).origin).toBe(url);
  expect(existsSync(join(cwd, ".wrangler/state/v3/observability"))).toBe(false);
  const headers = { Authorization: `Bearer ${token()}` };
  await stop();

  const address = ["--ip=127.0.0.1", `--port=${httpPort}`, "--inspector-port=0"];
  await runUntil([wranglerPath(), "dev", ...address], "Ready on", { cwd, env: OFFLINE });
  await expect
    .poll(async () => (await fetch(metadata.self, { headers })).json())
    .toMatchObject({ cluster_id });
});

test("npm start and wrangler dev each refuse to start while the other one uses the data", async () => {
  const { cwd, stop } = await startDev([], project(1));
  const args = [wranglerPath(), "dev", "--ip=127.0.0.1", "--port=0", "--inspector-port=0"];
  const startWrangler = () => runUntil(args, "Ready on", { cwd, env: OFFLINE });
  await expect(startWrangler()).rejects.toThrow(".wrangler/state is in use by `npm start`");
  const env = { WRANGLER_COMMAND: "deploy" };
  expect(quorate(["deploy", "check"], { cwd, env })).toMatchObject({ status: 0 });
  await stop();

  const { output } = await startWrangler();
  // Wrangler's proxy is ready before the Worker.
  await (await fetch(`${/http:\/\/127\.0\.0\.1:\d+/.exec(output())}/livez`)).text();
  await expect(startDev([], cwd)).rejects.toThrow(
    ".wrangler/state is in use, probably by `wrangler dev`",
  );
});

test("a service binding leads to the first instance with its name, and after a kill to the next one that starts", async () => {
  const app = testFolder();
  const env = { ...OFFLINE, CLOUDFLARE_DEV_REGISTRY_PATH: join(app, "registry") };
  const first = await startDev(["--service-binding"], project(1), env);
  expect(first.output()).toContain('can bind to the service "quorate"');
  const second = await startDev(["--service-binding"], project(1), env);
  expect(second.output()).toContain('"quorate": another development server has that name');
  writeFileSync(
    join(app, "index.js"),
    'export default { fetch: (_, env) => env.QUORATE.fetch("http://quorate/v1/metadata/id") };',
  );
  writeFileSync(
    join(app, "wrangler.toml"),
    `name = "app"
    main = "index.js"
    compatibility_date = "2026-10-01"
    services = [{ binding = "QUORATE", service = "quorate" }]`,
  );
  const port = await freeTriple();
  const args = [wranglerPath(), "dev", "--ip=127.0.0.1", `--port=${port}`, "--inspector-port=0"];
  await runUntil(args, "Ready on", { cwd: app, env });
  const boundCluster = async () => (await fetch(`http://127.0.0.1:${port}`)).json();
  await expect.poll(boundCluster).toMatchObject({ id: await first.client.cluster.id() });

  first.child.kill("SIGKILL");
  await expect.poll(() => fetch(first.url).then(String, () => "closed")).toBe("closed");
  const third = await startDev(["--service-binding"], project(1), env);
  await expect.poll(boundCluster).toMatchObject({ id: await third.client.cluster.id() });
});

test("each kind of uncaught error is printed once", async () => {
  const cwd = projectWith(`
    if (pathname === "/handler") throw new Error("in a handler");
    if (pathname === "/promise") Promise.reject(new Error("in a promise"));
    if (pathname === "/timer")
      await new Promise((done) => setTimeout(() => { done(); throw new Error("in a timer"); }));
    if (pathname === "/hang") await new Promise(() => {});`);
  const { url, output } = await startDev([], cwd);
  for (const path of ["handler", "promise", "timer", "hang"])
    await (await fetch(`${url}/${path}`)).text();
  await expect
    .poll(() => output().match(/^uncaught .*/gim))
    .toEqual([
      "Uncaught Error: in a handler",
      "Uncaught (in promise) Error: in a promise",
      "Uncaught Error: in a timer",
      expect.stringContaining("your Worker's code had hung"),
    ]);
  expect(output()).toMatch(/in a handler\n +at .*\.wrangler\/quorate\/build\/own\.js:\d+/);
});

test("the Worker gets the secrets of .dev.vars that wrangler.toml does not require", async () => {
  const cwd = projectWith('if (pathname === "/secret") return new Response(env.OPTIONAL);');
  writeFileSync(join(cwd, ".dev.vars"), "OPTIONAL=value\n", { mode: 0o600 });
  const { url } = await startDev([], cwd);
  expect(await (await fetch(`${url}/secret`)).text()).toBe("value");
});

test("the Worker knows that it runs under quorate dev", async () => {
  const isDev = `String(Symbol.for("${DEV_GLOBAL}") in globalThis)`;
  const cwd = projectWith(`if (pathname === "/dev") return new Response(${isDev});`);
  const { url } = await startDev([], cwd);
  expect(await (await fetch(`${url}/dev`)).text()).toBe("true");
});

test("a Worker with a further module is referred to wrangler dev", async () => {
  const cwd = projectWith('await import("./page.txt");');
  writeFileSync(join(cwd, "page.txt"), "text");
  await expect(startDev([], cwd)).rejects.toThrow(
    /additional modules: \S*page\.txt\.\nUse `npx wrangler dev --persist-to \.wrangler\/state`/,
  );
});

test.each([
  ["leads to the Worker other", '[[services]]\nservice = "other"'],
  ["is remote", '[[r2_buckets]]\nbucket_name = "backups"\nremote = true'],
])("a project with a binding that %s is referred to wrangler dev", async (problem, table) => {
  const cwd = project(1);
  appendFileSync(join(cwd, "wrangler.toml"), `${table}\nbinding = "A"\n`);
  await expect(startDev([], cwd)).rejects.toThrow(`A binding ${problem}.\nUse \`npx wrangler dev `);
});

test("a project with wrangler.jsonc is referred to wrangler dev", async () => {
  const cwd = testFolder();
  writeFileSync(join(cwd, "wrangler.jsonc"), "{}");
  await expect(startDev([], cwd)).rejects.toThrow("wrangler.jsonc with `npx wrangler dev`.");
});

test("a Wrangler whose Miniflare lacks a function, as that of 4.40, is referred to wrangler dev", async () => {
  const cwd = project(1);
  const preload = join(cwd, "older-miniflare.cjs");
  const miniflare = JSON.stringify(createRequire(wranglerPath()).resolve("miniflare"));
  writeFileSync(
    preload,
    `if (process.argv[1]?.includes("dev-runtime")) {
      const { convertV4MiniflareOptions, ...older } = require(${miniflare});
      require.cache[${miniflare}].exports = older;
    }`,
  );
  const env = { ...OFFLINE, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const args = [MAIN, "dev", `--http-port=${await freeTriple()}`];
  await expect(runUntil(args, "Press Ctrl-C", { cwd, env })).rejects.toThrow(
    /of Wrangler [\d.]+: .* is not a function\nUse `npx wrangler dev /,
  );
});

test("a failed build shows its error", async () => {
  await expect(startDev([], projectWith("const = 1;"))).rejects.toThrow(
    /Expected identifier.*Wrangler cannot build the Worker/s,
  );
});
