/** nginx, HAProxy and Tinyproxy on loopback. They end with the test. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import type { Certificate } from "../../harness/certificates.ts";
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

/**
 * Returns the URL of an HAProxy that ends TLS and offers HTTP/2, as Cloudflare does. It accepts
 * only connections from the address `onlyFrom`.
 */
export async function startTlsFront(
  target: string,
  { storePath }: Certificate,
  { host = LOOPBACK, onlyFrom = LOOPBACK } = {},
): Promise<string> {
  const address = `${host}:${(await freePorts(1))[0]}`;
  const config = `global
      maxconn 200
    listen front
      mode http
      bind ${address} ssl crt ${storePath} alpn h2,http/1.1
      tcp-request connection reject unless { src ${onlyFrom} }
      timeout connect 5s
      timeout client 300s
      timeout server 300s
      server gateway ${new URL(target).host}\n`;
  await runProxy("haproxy", ["-db", "-f"], address, config);
  return `https://${address}`;
}

/** Starts a Tinyproxy whose own connections come from the address `source`. */
export function startForwardProxy(port: number, source: string) {
  const config = `Listen ${LOOPBACK}\nPort ${port}\nBind ${source}\nTimeout 600\n`;
  return runProxy("tinyproxy", ["-d", "-c"], `${LOOPBACK}:${port}`, config);
}

async function startProxy(name: string, options: string[], configOf: (address: string) => string) {
  const address = `${LOOPBACK}:${(await freePorts(1))[0]}`;
  return (await runProxy(name, options, address, configOf(address))).url;
}

async function runProxy(name: string, options: string[], address: string, config: string) {
  const program = findProgram(name);
  if (program === undefined) throw new Error(`This test needs ${name}. Install it.`);
  const cwd = testFolder();
  const file = join(cwd, "config");
  writeFileSync(file, config);
  const child = spawn(program, [...options, file], { cwd, stdio: ["ignore", "ignore", "inherit"] });
  const exited = once(child, "exit");
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
  };
  onTestFinished(kill);
  const url = `http://${address}`;
  await waitUntil(`${name} listens`, 60_000, () =>
    fetch(`${url}/livez`).catch((error) => error.cause.code !== "ECONNREFUSED"),
  );
  return { url, kill };
}
