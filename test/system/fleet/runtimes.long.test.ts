/** The client on the runtimes that prefer HTTP/2, behind a proxy that offers it. */

import { execFileSync, spawn } from "node:child_process";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { Authority } from "../../harness/certificates.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { startIdleSession } from "../../harness/idle-session.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { FaultyFront } from "../../process/network/faulty-front.ts";
import { testFolder } from "../../support/command.ts";
import { startTlsFront } from "./proxies.ts";

/** Installs Deno in `folder`, and returns the command that runs a program with it. */
function deno(folder: string) {
  const name = `@deno/linux-${process.arch}-glibc`;
  const install = ["install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--silent"];
  execFileSync("npm", [...install, `${name}@2.9.10`]);
  return [join(folder, "node_modules", name, "deno"), "run", "-A"];
}

const RUNTIMES = [
  { name: "Node", commandIn: () => [process.execPath] },
  { name: "Deno", commandIn: deno },
];

test.each(RUNTIMES)(
  "on $name, a broker and a cache leave their silent connections",
  async (runtime) => {
    const folder = testFolder();
    const [program, ...args] = runtime.commandIn(folder);
    const outfile = join(folder, "broker.mjs");
    const entryPoints = [join(import.meta.dirname, "run-broker.ts")];
    await build({ entryPoints, outfile, bundle: true, format: "esm", platform: "node" });

    const deployment = await deploy({ controllerCount: 1 });
    onTestFinished(() => deployment.close());
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const token = await deployment.createCluster();
    const admin = deployment.clientOf(token);
    // The controller does not fence while all brokers are silent.
    await startIdleSession(admin, {
      brokerId: 100,
      signal: ended.signal,
      onError: () => undefined,
    });
    const authority = new Authority(folder, "authority");
    const proxy = await startTlsFront(deployment.url, authority.issue("front"));
    const path = await FaultyFront.start(proxy, ended.signal);

    const trust = { NODE_EXTRA_CA_CERTS: authority.path, DENO_CERT: authority.path };
    const access = { URL: path.url.replace("http", "https"), TOKEN: token, BROKER_ID: "101" };
    const env = { ...trust, ...access, DENO_DIR: folder, DENO_NO_UPDATE_CHECK: "1" };
    const child = spawn(program!, [...args, outfile], {
      env,
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    let output = "";
    child.stdout.on("data", (text) => (output += text));
    const untilPrinted = (pattern: RegExp) =>
      waitUntil(`the program prints ${pattern}`, 60_000, () => pattern.test(output));

    await untilPrinted(/socket/);
    path.silence();
    const { offset } = await admin.topics.create({ topic_name: "orders" });
    await untilPrinted(/orders/);
    await untilPrinted(/socket\n[\s\S]*plain\n[\s\S]*socket/);
    const { value } = await admin.log.read({
      offset: offset!,
      types: ["BROKER_REGISTRATION_CHANGE_RECORD"],
    });
    expect(value.data).toEqual([]);
  },
);
