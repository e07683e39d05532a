/** Each way to install the package gives a quorum that works. This needs the npm registry. */

import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT, testFolder } from "../../support/command.ts";
import { copyClone, packTarball, USER_ENV } from "../../support/tarball.ts";

const PROGRAM = `
import { startQuorum } from "quorate/testing";

const { client, stop } = await startQuorum({ brokers: 0 });
const listeners = [{ name: "HTTP", host: "127.0.0.1", port: 1 }];
const { broker_epoch } = (await client.brokers.register({ broker_id: 7, listeners })).value;
await client.brokers.heartbeat(7, { broker_epoch, current_metadata_offset: broker_epoch });
await client.topics.create({ topic_name: "orders", replicas_assignments: { 0: [7] } });
console.log((await client.partitions.get("orders", 0)).value.leader_id);
await stop();
`;

function run(cwd: string, command: string, ...args: string[]) {
  const env = { ...USER_ENV, npm_config_prefer_offline: "true", npm_config_audit: "false" };
  return promisify(execFile)(command, args, { cwd, env });
}

/** Commits the current files to a new repository. */
async function gitUrl(folder: string) {
  const clone = await copyClone(folder);
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgsign=false"];
  await run(clone, "git", "init");
  await run(clone, "git", "add", "--all");
  await run(clone, "git", ...settings.flatMap((one) => ["-c", one]), "commit", "-qm", "Test");
  const { stdout: commit } = await run(clone, "git", "rev-parse", "HEAD");
  return `git+${pathToFileURL(clone)}#${commit.trim()}`;
}

const GUIDE = readFileSync(join(ROOT, "docs/getting-started/embedding.md"), "utf8");

/** The guide's command for a package manager, with the lines before it that set variables. */
function commandOf(manager: string, placeholder: string, source: string): string {
  const blocks = GUIDE.match(/(^ {4}.*\n)+/gm)!.filter((block) => block.includes(placeholder));
  const block = blocks.find((one) => one.includes(` ${manager} `))!;
  const lines = block.split("\n").filter((line) => / source=| p?npm (add|install) /.test(line));
  return lines.join("\n").replace(placeholder, source);
}

describe.each([
  ["the tarball", "<path of the clone>/quorate-0.1.0.tgz", packTarball],
  ["a git URL", "git+<URL of the repository>#<commit>", gitUrl],
])("an install from %s", (_, placeholder, sourceIn) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-install-"));
  let source: string;
  beforeAll(async () => {
    source = await sourceIn(folder);
  }, 600_000);
  afterAll(() => rmSync(folder, { recursive: true, force: true }), 600_000);

  test.each([
    ["npm", 11],
    ["npm", 12],
    ["pnpm", 12],
  ])(
    "with %s %i starts a quorum, registers a broker and serves metadata",
    async (manager, major) => {
      const tools = testFolder();
      await run(tools, "npm", "install", "--prefix", tools, `${manager}@${major}`);
      const project = testFolder();
      writeFileSync(join(project, "package.json"), "{}");
      writeFileSync(join(project, "program.mjs"), PROGRAM);
      const install = commandOf(manager, placeholder, source);
      await run(project, "bash", "-ec", `PATH=${tools}/node_modules/.bin:$PATH\n${install}`);
      const help = await run(project, "node_modules/.bin/quorate", "--help");
      expect(help.stdout).toContain("Usage: quorate");
      expect((await run(project, "node", "program.mjs")).stdout).toBe("7\n");
    },
    600_000,
  );
});
