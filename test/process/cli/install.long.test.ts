/** Each way to install the package gives a quorum that works. This needs the npm registry. */

import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { testFolder } from "../../support/command.ts";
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
  return promisify(execFile)(command, args, { cwd, env: USER_ENV });
}

/** Commits the current files to a new repository. */
async function gitUrl(folder: string) {
  const clone = await copyClone(folder);
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgsign=false"];
  await run(clone, "git", "init");
  await run(clone, "git", "add", "--all");
  await run(clone, "git", ...settings.flatMap((one) => ["-c", one]), "commit", "-qm", "Test");
  return `git+${pathToFileURL(clone)}`;
}

test.each([
  ["the tarball", packTarball],
  ["a git URL", gitUrl],
])(
  "an install from %s starts a quorum, registers a broker and serves metadata",
  async (_, sourceIn) => {
    const folder = testFolder();
    const project = join(folder, "project");
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), "{}");
    writeFileSync(join(project, "program.mjs"), PROGRAM);
    await run(project, "npm", "install", "--prefer-offline", "--no-audit", await sourceIn(folder));
    const help = await run(project, "node_modules/.bin/quorate", "--help");
    expect(help.stdout).toContain("Usage: quorate");
    expect((await run(project, "node", "program.mjs")).stdout).toBe("7\n");
  },
  600_000,
);
