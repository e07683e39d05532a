/** nginx and HAProxy on loopback. They end with the test. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { findProgram } from "../../harness/programs.ts";
import { testFolder } from "../../support/command.ts";

const TEMPORARY_FOLDERS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

/** Returns the URL of an nginx with its defaults, apart from its files and `directives`. */
export function startNginx(target: string, directives = ""): Promise<string> {
  return startProxy(
    "nginx",
    ["-e", "stderr", "-p", ".", "-c"],
    (address) => `daemon off; master_process off; pid pid; events {}
      http {
        access_log off;
        ${TEMPORARY_FOLDERS.map((name) => `${name}_temp_path ${name};`).join(" ")}
        server { listen ${address}; location / { proxy_pass ${target}; ${directives} } }
      }`,
  );
}

/**
 * Returns the URL of an HAProxy with Debian's timeouts, which uses the first of the `targets` that
 * is ready.
 */
export function startHaproxy(mode: string, targets: readonly string[]): Promise<string> {
  const servers = targets.map(
    (url, index) => `server s${index} ${new URL(url).host} check ${index > 0 ? "backup" : ""}`,
  );
  return startProxy(
    "haproxy",
    ["-db", "-f"],
    (address) => `global
        maxconn 200
      listen gateways
        mode ${mode}
        bind ${address}
        timeout connect 5s
        timeout client 50s
        timeout server 50s
        option httpchk GET /readyz
        ${servers.join("\n")}\n`,
  );
}

async function startProxy(name: string, options: string[], configOf: (address: string) => string) {
  const program = findProgram(name);
  if (program === undefined) throw new Error(`This test needs ${name}. Install it.`);
  const cwd = testFolder();
  const address = `${LOOPBACK}:${(await freePorts(1))[0]}`;
  const file = join(cwd, "config");
  writeFileSync(file, configOf(address));
  const child = spawn(program, [...options, file], { cwd, stdio: ["ignore", "ignore", "inherit"] });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  const url = `http://${address}`;
  await waitUntil(`${name} listens`, 60_000, () => fetch(`${url}/livez`).catch(() => null));
  return url;
}
