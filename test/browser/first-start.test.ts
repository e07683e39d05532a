/** `npm start`: its link to the console, its stored token, and its end. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { identityOf } from "../../host/storage/data/running-processes.ts";
import { MAIN, quorate, type Running } from "../support/command.ts";
import { startDev } from "../support/dev-project.ts";
import { withDescendants } from "../support/process-tree.ts";
import { checkedBrowser } from "./checks.ts";

const browser = checkedBrowser();
const AS_IF_ON_TERMINAL = {
  NODE_OPTIONS: "--import=data:text/javascript,process.stdout.isTTY=true",
};

/** The header Authorization that `quorate topic list` sends to another program at this port. */
async function credentialsSentTo(port: number, cwd: string): Promise<Set<unknown>> {
  const headers = new Set();
  const server = createServer((request, response) => {
    headers.add(request.headers.authorization);
    response.end('{"id":"other"}');
  });
  onTestFinished(() => void server.close());
  await once(server.listen(port, "127.0.0.1"), "listening");
  const args = [MAIN, "topic", "list", `--url=http://127.0.0.1:${port}`];
  await Promise.allSettled([promisify(execFile)(process.execPath, args, { cwd })]);
  return headers;
}

async function expectNoProcessAfter(signal: NodeJS.Signals, { child }: Running): Promise<void> {
  const pids = withDescendants(String(child.pid));
  expect(pids.length).toBeGreaterThan(3);
  child.kill(signal);
  await once(child, "exit");
  await expect.poll(() => pids.filter((pid) => identityOf(Number(pid)) !== null)).toEqual([]);
}

test("the link signs in, commands find the cluster and keep its token private, and a restart continues", async () => {
  const options = ["--demo", "--property=broker.session.timeout.ms=60000"];
  const first = await startDev(options, undefined, AS_IF_ON_TERMINAL);
  const { cwd } = first;
  const page = await browser.open(/^Console +(\S+)$/m.exec(first.output())![1]!);
  await page.getByText("The cluster is healthy").waitFor();
  expect(page.url()).toBe(`${first.url}/`);
  await page.reload();
  await page.getByText("The cluster is healthy").waitFor();
  await page.close();
  const withoutLink = await browser.open(`http://localhost:${first.httpPort}`);
  await withoutLink.getByText("Under npm start, open the link that it has printed").waitFor();
  expect(await withoutLink.textContent("main")).toContain("If that line names a token file");
  await withoutLink.close();

  expect(quorate(["topic", "create", "kept"], { cwd })).toMatchObject({ status: 0 });
  expect(first.output()).not.toContain(first.token());
  for (const path of [".wrangler/quorate/env", ".quorate-demo/admin.token"])
    expect(statSync(join(cwd, path)).mode & 0o777).toBe(0o600);
  expect(await credentialsSentTo((await freePorts(1))[0]!, cwd)).toEqual(new Set([undefined]));
  expect(quorate(["dev"], { cwd }).stderr).toContain("`npm start` already runs in this folder.");

  await expectNoProcessAfter("SIGKILL", first);
  expect(await credentialsSentTo(first.httpPort, cwd)).toEqual(new Set([undefined]));
  expect(quorate(["dev", `--http-port=${first.httpPort}`], { cwd })).toMatchObject({
    status: 1,
    stderr: `Port ${first.httpPort} is in use. Choose another port with --http-port, as in: npm start -- --http-port 8788`,
  });

  const second = await startDev(["--demo"], cwd);
  expect(second.output()).toContain("Opened the existing cluster.");
  // Output that is not a terminal may end up in a log.
  expect(second.output()).not.toContain("kr_");
  expect(second.output()).toMatch(/^Console .* the token in \S+\/admin\.token\)$/m);
  expect(quorate(["topic", "list"], { cwd }).stdout).toMatch(/^kept /m);
  await expectNoProcessAfter("SIGINT", second);
  expect(second.child.exitCode).toBe(0);
});
