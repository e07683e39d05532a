/** What `npm start` must do itself, because it runs Miniflare without `wrangler dev`. */

import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wranglerPath } from "../../../cli/deploy/wrangler.ts";
import { runUntil } from "../../support/command.ts";
import { OFFLINE, project, startDev } from "../../support/dev-project.ts";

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

test("a Worker with a further module is referred to wrangler dev", async () => {
  const cwd = projectWith('await import("./page.txt");');
  writeFileSync(join(cwd, "page.txt"), "text");
  await expect(startDev([], cwd)).rejects.toThrow(
    /further modules: \S*page\.txt\.\nUse `npx wrangler dev --persist-to \.wrangler\/state`/,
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

test("a failed build shows its error", async () => {
  await expect(startDev([], projectWith("const = 1;"))).rejects.toThrow(
    /Expected identifier.*Wrangler cannot build the Worker/s,
  );
});
