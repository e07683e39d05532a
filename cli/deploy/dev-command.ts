// `quorate dev`: runs the deployment of wrangler.toml under Miniflare.

import { type StdioOptions, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { Command } from "commander";
import { checkPortsFree, LOOPBACK } from "../../host/ports.ts";
import { withPrivateUmask } from "../../host/storage/secrets/private-files.ts";
import { DEV_VARS, ensureBootstrapToken } from "../../host/storage/secrets/secret-sources.ts";
import { rootPathOf } from "../../workers/gateway/http/base-path.ts";
import { logOption, portOf } from "../command/arguments.ts";
import { write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import type { LogFormat } from "../server/event-lines.ts";
import { logMessage } from "../server/log-message.ts";
import { wranglerFilter } from "./dev-output.ts";
import { readDeploymentVars, wranglerPath } from "./wrangler.ts";

export function addDevCommand(program: Command): void {
  program
    .command("dev")
    .description("run the deployment of wrangler.toml on this machine, under Miniflare")
    .option("--http-port <port>", "port of the HTTP API", portOf, 8787)
    .addOption(logOption())
    .action(runWranglerDev);
}

interface Options {
  readonly httpPort: number;
  readonly log?: LogFormat;
}

async function runWranglerDev({
  httpPort,
  log = process.stdout.isTTY ? "text" : "json",
}: Options): Promise<void> {
  const wrangler = wranglerPath();
  // The error of Wrangler recommends an option that this command does not have.
  await checkPortsFree([
    {
      port: httpPort,
      advice: "Choose another one with --http-port, as in: npm run dev -- --http-port 8788",
    },
  ]);
  const isNew = ensureBootstrapToken(DEV_VARS);
  logMessage(
    `${DEV_VARS} ${isNew ? "has a new" : "keeps its"} bootstrap token. Only you can read the file.`,
  );
  logMessage(
    "Wrangler opens debugging ports without authentication. Use no real secret or data here.",
  );
  const args = [wrangler, "dev", "--ip", LOOPBACK, "--port", String(httpPort)];
  // The explorer runs SQL on the controllers without a token.
  const env = { ...process.env, X_LOCAL_EXPLORER: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };
  const stdio: StdioOptions = ["ignore", "pipe", "pipe", "ipc"];
  const child = withPrivateUmask(() => spawn(process.execPath, args, { env, stdio }));
  forward(child.stdout as Readable, log, write);
  forward(child.stderr as Readable, log, console.error);
  // Wrangler sends one message on this channel, when its server is ready.
  child.once("message", () => void printNextSteps(`http://${LOOPBACK}:${httpPort}`));
  child.once("close", (code) => process.exit(child.killed ? 0 : (code ?? 1)));
  void stopSignal().then(() => child.kill());
}

function forward(stream: Readable, format: LogFormat, print: (line: string) => void): void {
  const filter = wranglerFilter(format);
  createInterface(stream).on("line", (line) => {
    const text = filter(line);
    if (text !== null) print(text);
  });
}

/**
 * The request equals the first one of the README. With different cluster ids, the later of the two
 * requests would get 409.
 */
async function printNextSteps(origin: string): Promise<void> {
  const vars = await readDeploymentVars().catch(() => undefined);
  const url = origin + rootPathOf(vars);
  const lines = [
    "",
    "To create a cluster, run this in a second terminal, in the same folder:",
    "",
    `  . ./${DEV_VARS}`,
    `  curl ${url}/kafka/v3/clusters --oauth2-bearer "$BOOTSTRAP_TOKEN" \\`,
    `    --json '{"cluster_id":"demo"}'`,
    "",
    "The response contains the access token of the cluster.",
    `Next steps: docs/getting-started/http-walkthrough.md. API reference: ${url}/docs`,
    "",
  ];
  for (const line of lines) logMessage(line);
}
