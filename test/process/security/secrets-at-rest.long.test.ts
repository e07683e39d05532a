/** Other users of the machine find no secret in files or in the arguments of processes. */

import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { accessTokenOf } from "../../../cli/command/access-token.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { ensureBootstrapToken } from "../../../host/storage/secrets/secret-sources.ts";
import { quorate, ROOT, runUntil, startArguments, testFolder } from "../../support/command.ts";
import { project, startDev } from "../../support/dev-project.ts";
import { createTokenForAlice } from "../../support/every-record.ts";

const BOOTSTRAP = "a-bootstrap-token-of-more-than-32-characters";
const DELEGATION = "the-secret-of-delegation-tokens";

test.each([[[]], [["--processes"]]])(
  "quorate start %j keeps its data private and its secrets out of files",
  async (mode) => {
    const { args, data, url } = await startArguments(
      ...mode,
      "--property",
      "quorate.http.authentication.required=true",
    );
    mkdirSync(data, { mode: 0o755 });
    writeFileSync(join(data, "bootstrap-token"), BOOTSTRAP);
    const start = await runUntil(args, "Press Ctrl-C", {
      env: { DELEGATION_TOKEN_SECRET_KEY: DELEGATION },
    });
    const tokenFile = join(data, "admin.token");
    const token = readFileSync(tokenFile, "utf8").trim();
    const { value: quorum } = await new QuorateClient({ url, token }).quorum.get();
    const firstPort = Number(args[args.indexOf("--kafka-port") + 1]);
    const leader = await KafkaClient.open(firstPort + quorum.leader_id - 1);
    onTestFinished(() => leader.close());
    expect((await createTokenForAlice(leader)).hmac).toHaveLength(64);
    await expect.poll(() => existsSync(join(data, "bootstrap-token"))).toBe(false);
    const paths = ["", ...readdirSync(data, { recursive: true, encoding: "utf8" })].map((name) =>
      join(data, name),
    );
    const files = paths.filter((path) => lstatSync(path).isFile());
    expect(files.filter((path) => /[0-9a-f]{64}\.sqlite$/.test(path))).toHaveLength(3);
    expect(paths.filter((path) => (lstatSync(path).mode & 0o077) !== 0)).toEqual([]);
    const texts = [
      start.output(),
      ...files.filter((path) => path !== tokenFile).map((path) => readFileSync(path, "latin1")),
      ...runningProcesses().map(({ command }) => command),
    ];
    expect(
      [BOOTSTRAP, DELEGATION, token].filter((secret) =>
        texts.some((text) => text.includes(secret)),
      ),
    ).toEqual([]);
  },
);

test("npm start and the commands create their files with secrets as private, whatever the umask", async () => {
  const cwd = project(1);
  writeFileSync(join(cwd, ".env"), "API_KEY=1");
  const umask = process.umask(0);
  onTestFinished(() => void process.umask(umask));
  const { client, url } = await startDev(["--data=data"], cwd);
  const { name: snapshot } = (await client.snapshots.create()).value;
  for (const line of [
    "backup metadata.backup",
    `snapshot download ${snapshot}`,
    `cluster create other --url ${url} --size 1 --bridge-token-file other.token`,
  ])
    expect(quorate(line.split(" "), { cwd })).toMatchObject({ status: 0 });
  const ofStart = [".env.local", ".wrangler/quorate/env", "data/admin.token", "data/bridge.token"];
  for (const path of [...ofStart, "metadata.backup", snapshot, "other.token"])
    expect([path, lstatSync(join(cwd, path)).mode & 0o777]).toEqual([path, 0o600]);
  // The databases are in this folder.
  expect(lstatSync(join(cwd, "data")).mode & 0o777).toBe(0o700);
});

test("quorate start refuses a shared folder that other users can write to", () => {
  const folder = testFolder();
  writeFileSync(join(folder, "unrelated"), "");
  chmodSync(folder, 0o777);
  expect(quorate(["start", "--data", folder])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("Other users can write"),
  });
});

test.each([
  [
    ["start", "--property", "delegation.token.secret.key=hunter2"],
    "DELEGATION_TOKEN_SECRET_KEY_FILE",
  ],
  [["status", "--token", "hunter2"], "Use --token-file or QUORATE_TOKEN."],
  [
    ["bridge", "--url", "http://127.0.0.1", "--token", "hunter2"],
    "Use --token-file or QUORATE_TOKEN.",
  ],
])("a secret among the arguments is refused and not printed: %j", (args, advice) => {
  const { status, stderr } = quorate(args);
  expect([status, stderr.includes(advice), stderr.includes("hunter2")]).toEqual([64, true, false]);
});

test("writing the bootstrap token makes .dev.vars private, and keeps its other variables and its token", () => {
  const cwd = testFolder();
  const path = join(cwd, ".dev.vars");
  writeFileSync(path, "OTHER=1", { mode: 0o644 });
  ensureBootstrapToken(path);
  const first = readFileSync(path, "utf8");
  expect(first).toMatch(/^OTHER=1\nBOOTSTRAP_TOKEN=[\w-]{43}\n$/);
  ensureBootstrapToken(path);
  expect([readFileSync(path, "utf8"), lstatSync(path).mode & 0o777]).toEqual([first, 0o600]);
});

test("--token-file takes precedence over QUORATE_TOKEN, and an empty variable counts as no token", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const path = join(testFolder(), "token");
  writeFileSync(path, "kr_a\n");
  vi.stubEnv("QUORATE_TOKEN", "kr_b");
  expect([accessTokenOf(undefined), accessTokenOf(path)]).toEqual(["kr_b", "kr_a"]);
  vi.stubEnv("QUORATE_TOKEN", "");
  expect(accessTokenOf(undefined)).toBeUndefined();
});

test("every package in the lock file, except Quorate itself, has an integrity hash", () => {
  const { packages } = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8"));
  expect(Object.keys(packages).filter((name) => packages[name].integrity === undefined)).toEqual([
    "",
  ]);
});
