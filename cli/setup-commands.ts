// The commands that prepare or repair a quorum: dev, dev-vars, create-cluster and repair-epoch.

import { spawn } from "node:child_process";
import type { Command } from "commander";
import { QuorateError } from "../src/client/http/quorate-error.ts";
import { QuorateClient } from "../src/client/quorate-client.ts";
import { DEFAULT_ADMIN_PRINCIPAL } from "../src/controller/quorum/administrator.ts";
import { portOf, urlOption, withClusterOption } from "./command/arguments.ts";
import { stopSignal } from "./command/stop-signal.ts";
import { printable } from "./command/table.ts";
import { requireNodeSqlite } from "./data/node-version.ts";
import { wranglerPath } from "./deploy/wrangler.ts";
import { DEFAULT_KAFKA_PORT, LOOPBACK } from "./hosts/ports.ts";
import { withPrivateUmask } from "./secrets/private-files.ts";
import {
  bootstrapTokenIn,
  DEV_VARS,
  secretFromEnvironment,
  writeDevVars,
} from "./secrets/secret-sources.ts";

interface CreateClusterOptions {
  readonly url: string;
  readonly kafkaPort: number;
  readonly clusterId?: string;
  readonly release?: string;
}

export function addSetupCommands(program: Command): void {
  program
    .command("dev-vars")
    .description(`write a bootstrap token for \`wrangler dev\` to ${DEV_VARS}`)
    .action(prepareDevVars);
  program
    .command("dev")
    .description("run the deployment of wrangler.toml on this machine, under Miniflare")
    .option("--http-port <port>", "port of the HTTP API", portOf, 8787)
    .action(runWranglerDev);
  withClusterOption(program.command("create-cluster"))
    .description(
      "create the cluster of a deployment with BOOTSTRAP_TOKEN, and print the first access token",
    )
    .addOption(urlOption().makeOptionMandatory())
    .option(
      "--kafka-port <port>",
      "port of the first controller at the bridges",
      portOf,
      DEFAULT_KAFKA_PORT,
    )
    .option("--cluster-id <id>", "id of the cluster, any text (default: a random UUID)")
    .option("--release <version>", "Kafka release, such as 3.9 or 4.4 (default: 4.0)")
    .action(createCluster);
  program
    .command("repair-epoch")
    .description("lower the epoch of a stopped quorum that has no room for elections")
    .option("--data <folder>", "data folder", ".quorate")
    .action(async ({ data }: { readonly data: string }) => {
      await requireNodeSqlite();
      const { repairEpoch } = await import("./repair-epoch.ts");
      for (const line of await repairEpoch(data)) console.log(line);
    });
}

function prepareDevVars(): void {
  const result = writeDevVars(DEV_VARS) ? "has a new" : "keeps its";
  console.log(`${DEV_VARS} ${result} bootstrap token. Only you can read the file.`);
}

function runWranglerDev({ httpPort }: { readonly httpPort: number }): void {
  const wrangler = wranglerPath();
  prepareDevVars();
  console.log(
    "Wrangler opens debugging ports without authentication. Use no real secret or data here.",
  );
  const args = [wrangler, "dev", "--ip", LOOPBACK, "--port", String(httpPort)];
  // The explorer runs SQL on the controllers without a token.
  const env = { ...process.env, X_LOCAL_EXPLORER: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };
  const child = withPrivateUmask(() => spawn(process.execPath, args, { env, stdio: "inherit" }));
  child.once("exit", (code) => process.exit(child.killed ? 0 : (code ?? 1)));
  void stopSignal().then(() => child.kill());
}

async function createCluster({
  url,
  kafkaPort,
  clusterId,
  release,
}: CreateClusterOptions): Promise<void> {
  const exported = secretFromEnvironment("BOOTSTRAP_TOKEN");
  const token = exported ?? bootstrapTokenIn(DEV_VARS);
  if (token === undefined) {
    throw new Error(
      `No bootstrap token. Export BOOTSTRAP_TOKEN, or run this command in the folder of ${DEV_VARS}.`,
    );
  }
  const { value } = await new QuorateClient({ url, token }).cluster
    .create({
      cluster_id: clusterId,
      release,
      first_port: kafkaPort,
    })
    .catch((error: unknown) => {
      if (!(error instanceof QuorateError) || error.status !== 401) throw error;
      const source = exported === undefined ? DEV_VARS : "the variable BOOTSTRAP_TOKEN";
      throw new Error(`The gateway refused the token from ${source}. ${error.message}`);
    });
  console.error(`Cluster id: ${printable(value.cluster_id)}`);
  if (!value.access_token) return;
  console.log(value.access_token);
  console.error(
    `The output is the first access token of ${DEFAULT_ADMIN_PRINCIPAL}. Replace it as docs/operating/cloudflare.md describes.`,
  );
}
