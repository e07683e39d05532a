// The commands that prepare or repair a quorum: dev, dev-vars and repair-epoch.

import { type StdioOptions, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Command } from "commander";
import { LOOPBACK } from "../host/network/ports.ts";
import { requireNodeSqlite } from "../host/storage/data/node-version.ts";
import { withPrivateUmask } from "../host/storage/secrets/private-files.ts";
import { DEV_VARS, writeDevVars } from "../host/storage/secrets/secret-sources.ts";
import { portOf } from "./command/arguments.ts";
import { changeOutput, isJson, logMessage, type Output, show } from "./command/output.ts";
import { stopSignal } from "./command/stop-signal.ts";
import { wranglerPath } from "./deploy/wrangler.ts";

export function addSetupCommands(program: Command): void {
  program
    .command("dev-vars")
    .description(`write a bootstrap token for \`wrangler dev\` to ${DEV_VARS}`)
    .action(() => show(prepareDevVars()));
  program
    .command("dev")
    .description("run the deployment of wrangler.toml on this machine, under Miniflare")
    .option("--http-port <port>", "port of the HTTP API", portOf, 8787)
    .action(runWranglerDev);
  program
    .command("repair-epoch")
    .description("lower the epoch of a stopped quorum that has no room for elections")
    .option("--data <folder>", "data folder", ".quorate")
    .action(async ({ data }: { readonly data: string }) => {
      requireNodeSqlite();
      const { repairEpoch } = await import("./repair-epoch.ts");
      const lines = await repairEpoch(data);
      show({ value: { message: lines.join(" ") }, lines });
    });
}

function prepareDevVars(): Output {
  const isNew = writeDevVars(DEV_VARS);
  const message = `${DEV_VARS} ${isNew ? "has a new" : "keeps its"} bootstrap token. Only you can read the file.`;
  return changeOutput(message, { path: DEV_VARS, is_new: isNew });
}

function runWranglerDev({ httpPort }: { readonly httpPort: number }): void {
  const wrangler = wranglerPath();
  prepareDevVars().lines.forEach(logMessage);
  logMessage(
    "Wrangler opens debugging ports without authentication. Use no real secret or data here.",
  );
  const args = [wrangler, "dev", "--ip", LOOPBACK, "--port", String(httpPort)];
  // The explorer runs SQL on the controllers without a token.
  const env = { ...process.env, X_LOCAL_EXPLORER: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };
  const stdio: StdioOptions = ["inherit", isJson() ? "pipe" : "inherit", "inherit"];
  const child = withPrivateUmask(() => spawn(process.execPath, args, { env, stdio }));
  if (child.stdout) createInterface(child.stdout).on("line", logMessage);
  child.once("exit", (code) => process.exit(child.killed ? 0 : (code ?? 1)));
  void stopSignal().then(() => child.kill());
}
