/**
 * The recipes of docs/getting-started/embedding.md, in a new project with the tarball of the
 * current files.
 */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseEnv, promisify, stripVTControlCharacters } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { freePortRange, freePorts } from "../../host/ports.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { connectAsBridge } from "../process/clusters/kafka-websocket.ts";
import { ROOT } from "../support/command.ts";
import { OFFLINE } from "../support/dev-project.ts";
import { packTarball } from "../support/tarball.ts";

const PAGE = readFileSync(join(ROOT, "docs/getting-started/embedding.md"), "utf8");
const BLOCKS = [...PAGE.matchAll(/^```(?!text)(\w+)\n(.*?)^```/gms)].map(([, kind, text = ""]) => ({
  isShell: kind === "sh",
  text,
}));

const TSC = `${join(ROOT, "node_modules/.bin/tsc")} --strict --noEmit --module preserve --target es2024 --lib esnext`;

const folder = makeTestFolder("embedding");
const cwd = join(folder.path, "project");
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_)|npm_config_(local_)?prefix|VITEST)/.test(name),
    ),
  ),
  ...OFFLINE,
  // The page exports this in the block that installs the package.
  PATH: `${cwd}/node_modules/.bin:${process.env.PATH}`,
  CLOUDFLARE_DEV_REGISTRY_PATH: join(folder.path, "dev-registry"),
  npm_config_audit: "false",
  npm_config_prefer_offline: "true",
};

/** The commands of the page that contain a text. */
function commandsWith(part: string): string {
  return BLOCKS.find(({ isShell, text }) => isShell && text.includes(part))!.text.trim();
}

/** Returns both streams of the output. Rejects if a command fails. */
async function run(commands: string): Promise<string> {
  const { stdout } = await promisify(execFile)("bash", ["-ec", `exec 2>&1\n${commands}`], {
    cwd,
    env,
  }).catch((error) => Promise.reject(new Error(`${error.message}\n${error.stdout}`)));
  return stripVTControlCharacters(stdout);
}

/** Runs commands until their output contains `ready`. `stop` acts like Ctrl-C. */
async function serve(commands: string, ready: string) {
  const child = spawn("bash", ["-ec", `exec 2>&1\n${commands}`], { cwd, env, detached: true });
  let isRunning = true;
  const closed = once(child, "close").then(() => (isRunning = false));
  const stop = async (): Promise<void> => {
    if (isRunning) process.kill(-child.pid!, "SIGINT");
    await closed;
  };
  onTestFinished(stop);
  let output = "";
  await new Promise<void>((resolve, reject) => {
    child.stdout.on("data", (bytes) => {
      output += bytes;
      if (output.includes(ready)) resolve();
    });
    void closed.then(() => reject(new Error(`The command exited: ${output}`)));
  });
  return { output: () => output, stop };
}

beforeAll(async () => {
  for (const { text } of BLOCKS.filter(({ isShell }) => !isShell)) {
    const path = join(cwd, /^(?:\/\/|#) (\S+)\n/.exec(text)![1]!);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  renameSync(await packTarball(folder.path), join(cwd, "quorate.tgz"));
  await run(commandsWith("npm install"));
});

afterAll(folder.remove);

test("the page names this project's Wrangler and Vitest, and the Miniflare of that Wrangler", () => {
  const { packages } = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8"));
  const { wrangler, vitest } = packages[""].devDependencies;
  const { miniflare } = packages["node_modules/wrangler"].dependencies;
  for (const [name, version] of Object.entries({ wrangler, miniflare, vitest }))
    expect(commandsWith("npm install")).toContain(` ${name}@${version} `);
});

test("Quorate runs below a path of the same Worker without printing errors, and behind a service binding", async () => {
  const [port, appPort, inspectorPort] = await freePorts(3);
  const origin = `http://127.0.0.1:${port}`;
  const options = `--http-port ${port} --kafka-port ${await freePortRange(6)} --log text`;
  const first = await serve(`${commandsWith("quorate dev")} ${options}`, "Press Ctrl-C");
  expect(first.output()).toContain(`Console     ${origin}/quorate (sign in with the token in `);
  await run(commandsWith("token create"));
  await first.stop();

  const dev = await serve(`quorate dev --service-binding ${options}`, "Press Ctrl-C");
  expect(await (await fetch(origin)).json()).toEqual({ voters: 3 });
  expect(await (await fetch(`${origin}/quorate/`)).text()).toContain("<title>Quorate</title>");
  // It restarts controllers under open feeds and a bridge, and purges its cluster.
  await run(`quorate smoke-test --url ${origin}/quorate`);
  await run("quorate voter replace 3001 --yes");
  const app = commandsWith("app/wrangler.toml").replace("8788", `${appPort}`);
  await serve(`${app} --ip 127.0.0.1 --inspector-port ${inspectorPort}`, "Ready on");
  expect(await (await fetch(`http://127.0.0.1:${appPort}`)).json()).toEqual({ topics: [] });
  await dev.stop();
  const log = dev.output().split("The data is kept.\n")[1]!.trim().split("\n");
  expect(log.filter((line) => !/^\d\d:\d\d:\d\d (\[[\w-]+\] )?\S+(?<!:) /.test(line))).toEqual([]);
  expect(dev.output()).not.toMatch(/error/i);
  expect(dev.output()).toContain(" purged the cluster named ");
  expect(dev.output()).toContain(" controller 3001 is deleted\n");
});

test.each([4, 5])("a Worker on Hono %i serves the console, the API and a bridge", async (major) => {
  const [install, start] = commandsWith("npm install hono").split("\n");
  const version = await run(
    `${install}${major === 4 ? "@4" : ""} --silent && npm ls --depth 0 hono`,
  );
  onTestFinished(async () => void (await run("npm uninstall hono")));
  expect(version).toContain(` hono@${major}.`);
  await run(`${commandsWith("quorate dev").split("\n")[0]}\nnpx wrangler types`);
  expect(await run(`${TSC} --skipLibCheck worker-configuration.d.ts src/hono.ts`)).toBe("");

  const [port, inspectorPort] = await freePorts(2);
  const options = `--ip 127.0.0.1 --port ${port} --inspector-port ${inspectorPort}`;
  await serve(`${start} ${options} --persist-to data-${major}`, "Ready on");
  const url = `http://127.0.0.1:${port}/quorate`;
  expect(await (await fetch(new URL("/", url))).text()).toBe("Hello");
  expect(await (await fetch(`${url}/`)).text()).toContain("<title>Quorate</title>");
  const { BOOTSTRAP_TOKEN } = parseEnv(readFileSync(join(cwd, ".dev.vars"), "utf8"));
  const owner = new QuorateClient({ url, token: BOOTSTRAP_TOKEN });
  const { value } = await owner.cluster.create({ controller_ids: [1] });
  const token = value.access_token!;
  expect(await new QuorateClient({ url, token }).topics.list().all()).toEqual([]);
  expect((await connectAsBridge(url, "default", token)).readyState).toBe(WebSocket.OPEN);
});

test("the bootstrap token is private, is generated once, and keeps a project's other secrets", async () => {
  const add = commandsWith("quorate dev").split("\n")[0];
  const mode = await run(`cd $(mktemp -d -p ..); ${add}; ls -l .dev.vars`);
  expect(mode).toMatch(/^-rw-------/);
  const file = await run(
    `cd $(mktemp -d -p ..); printf A=1 >.dev.vars; ${add}; ${add}; cat .dev.vars`,
  );
  expect(file).toMatch(/^A=1\nBOOTSTRAP_TOKEN=\w{64}\n$/);
});

test("the recipe for Miniflare creates a cluster", async () => {
  expect(await run(commandsWith("node miniflare.js"))).toBe("test\n");
});

test.each(["", "--pool=threads"])("the test with startQuorum passes %s", async (option) => {
  expect(await run(`${commandsWith("failover.test.ts")} ${option}`)).toMatch(
    /Tests +1 passed \(1\)/,
  );
});

test("the test inside the Workers runtime passes", async () => {
  await run(commandsWith("quorate dev").split("\n")[0]!);
  expect(await run(commandsWith("workers.config.ts"))).toMatch(/Tests +1 passed \(1\)/);
});

test("the command for other languages reports its addresses", async () => {
  const { output } = await serve(commandsWith("--temporary"), '"event":"ready"');
  const { url, clusterId } = JSON.parse(/^\{"event":"ready".*/m.exec(output())![0]);
  expect(await new QuorateClient({ url }).cluster.id()).toBe(clusterId);
});

test("the recipes pass tsc --strict with the types of wrangler types, and a missing binding does not", async () => {
  await run(`${commandsWith("quorate dev").split("\n")[0]}\nnpx wrangler types`);
  writeFileSync(
    join(cwd, "bindings.ts"),
    `import quorate from "quorate/worker";
    export const fetch = (request: Request, env: Env, ctx: ExecutionContext) => [
      quorate.fetch(request, env, ctx),
      // @ts-expect-error REGISTRY is missing.
      quorate.fetch(request, { CONTROLLER: env.CONTROLLER }, ctx),
    ];`,
  );
  const workers = "worker-configuration.d.ts src/index.ts app/index.ts bindings.ts";
  expect(await run(`${TSC} ${workers}`)).toBe("");
  expect(
    await run(`${TSC} --skipLibCheck ${workers} src/index.test.ts test/failover.test.ts`),
  ).toBe("");
});
