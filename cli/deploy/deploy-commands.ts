// `quorate deploy`: the gateway and each controller as Workers of their own on Cloudflare.

import { mkdirSync, rmSync } from "node:fs";
import type { Command } from "commander";
import { QuorateClient } from "../../client/quorate-client.ts";
import {
  reportIgnoredProperties,
  unknownPropertyMessage,
} from "../../host/output/ignored-properties.ts";
import { writePrivateFile } from "../../host/storage/secrets/private-files.ts";
import {
  bootstrapTokenIn,
  DEPLOYMENT_SECRETS,
  ensureBootstrapToken,
  secretFromEnvironment,
} from "../../host/storage/secrets/secret-sources.ts";
import {
  DEFAULT_ADMIN_PRINCIPAL,
  superUsersProblem,
} from "../../src/controller/config/administrator.ts";
import {
  controllerConfig,
  DEPLOYMENT_ID_PROPERTY,
} from "../../src/controller/config/controller-config.ts";
import { ignoredProperties } from "../../src/controller/properties/ignored-properties.ts";
import { controllerIds } from "../../workers/bindings/placement.ts";
import { accessTokenOf, withTokenOptions } from "../command/access-token.ts";
import { urlOption, withClusterOption } from "../command/arguments.ts";
import { usageError } from "../command/exit-status.ts";
import { report, show } from "../command/output.ts";
import { rollingUpdate } from "./rolling-update.ts";
import {
  controllerWorkerConfig,
  gatewayConfig,
  readDeployment,
  type WorkerConfig,
  writeConfig,
} from "./worker-configs.ts";
import { isDeployed, runWrangler, wranglerPath } from "./wrangler.ts";

interface DeployOptions {
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly url?: string;
  readonly tokenFile?: string;
}

/** Longer than the 300 s for which Cloudflare can defer new code. */
const RESTART_TIMEOUT_MS = 360_000;

export function addDeployCommands(program: Command): void {
  const parent = program
    .command("deploy")
    .description("deploy the gateway and each controller to Cloudflare as separate Workers");
  const add = (name: string, description: string): Command =>
    parent
      .command(name)
      .description(description)
      .option("--dry-run", "build the Workers without deploying them");
  parent
    .command("check")
    .description("validate the variables in wrangler.toml; Wrangler runs this before each build")
    .option(
      "--administrator <principal>",
      "principal of the first access token",
      DEFAULT_ADMIN_PRINCIPAL,
    )
    .action(checkDeployment);
  add(
    "single",
    `deploy everything as one Worker; its BOOTSTRAP_TOKEN is kept in ${DEPLOYMENT_SECRETS}`,
  ).action(deploySingle);
  add(
    "init",
    "deploy the gateway and each controller as separate Workers, for the first time",
  ).action(deployAll);
  add("gateway", "update the gateway Worker without restarting the controllers").action(
    async (options) => deploy(gatewayConfig(await readDeployment()), options),
  );
  withClusterOption(withTokenOptions(add("controllers", "update the controllers one at a time")))
    .addOption(urlOption())
    .option("--force", "do not wait for the quorum; for a cluster that is down or not created yet")
    .action(deployControllers);
}

async function checkDeployment({
  administrator,
}: {
  readonly administrator: string;
}): Promise<void> {
  const { vars } = await readDeployment();
  const problem = superUsersProblem(controllerConfig(vars.CONTROLLER_PROPERTIES), administrator);
  if (problem !== null) throw new Error(`wrangler.toml: ${problem}`);
  const properties = new Map(Object.entries(vars.CONTROLLER_PROPERTIES ?? {}));
  const [unknown] = ignoredProperties(properties, null).unknown;
  if (unknown !== undefined) throw new Error(`wrangler.toml: ${unknownPropertyMessage(unknown)}`);
  reportIgnoredProperties(properties, null, report);
  show({ value: { is_valid: true }, lines: [] });
}

async function deploy(config: WorkerConfig, { dryRun = false }: DeployOptions): Promise<void> {
  report(`Worker ${config.name}:`);
  await runWrangler(["deploy", "--config", writeConfig(config), ...(dryRun ? ["--dry-run"] : [])]);
  show({ value: { worker: config.name, is_dry_run: dryRun }, lines: [] });
}

/** Uploads the token with the code, because setting a secret afterwards is a second deployment. */
async function deploySingle({ dryRun = false }: DeployOptions): Promise<void> {
  wranglerPath();
  const exported = secretFromEnvironment("BOOTSTRAP_TOKEN");
  if (exported === undefined && ensureBootstrapToken(DEPLOYMENT_SECRETS))
    report(`${DEPLOYMENT_SECRETS} has the new token that creates and deletes clusters.`);
  const secrets = { BOOTSTRAP_TOKEN: exported ?? bootstrapTokenIn(DEPLOYMENT_SECRETS) };
  const path = ".wrangler/secrets.json";
  mkdirSync(".wrangler", { recursive: true });
  writePrivateFile(path, JSON.stringify(secrets));
  try {
    await runWrangler(["deploy", "--secrets-file", path, ...(dryRun ? ["--dry-run"] : [])]);
  } finally {
    rmSync(path);
  }
  show({ value: { is_dry_run: dryRun }, lines: [] });
}

/** The gateway comes last, so an interrupted run can be repeated. */
async function deployAll(options: DeployOptions): Promise<void> {
  const base = await readDeployment();
  const gateway = gatewayConfig(base);
  const ids = controllerIds(base.vars);
  if (!options.dryRun) {
    if (await isDeployed(writeConfig(gateway))) {
      throw new Error(
        `${gateway.name} is deployed already. Use \`quorate deploy controllers\` and \`quorate deploy gateway\`.`,
      );
    }
    // The controllers bind each other, so they have to exist without these bindings first.
    for (const id of ids.slice(1)) {
      const alone = controllerWorkerConfig(base, id, []);
      if (!(await isDeployed(writeConfig(alone)))) await deploy(alone, options);
    }
  }
  for (const id of ids) await deploy(controllerWorkerConfig(base, id), options);
  await deploy(gateway, options);
}

async function deployControllers(options: DeployOptions): Promise<void> {
  const base = await readDeployment();
  const ids = controllerIds(base.vars);
  const deploymentId = Date.now();
  const properties = {
    ...base.vars.CONTROLLER_PROPERTIES,
    [DEPLOYMENT_ID_PROPERTY]: String(deploymentId),
  };
  const marked = { ...base, vars: { ...base.vars, CONTROLLER_PROPERTIES: properties } };
  const update = (id: number): Promise<void> => deploy(controllerWorkerConfig(marked, id), options);
  if (options.dryRun || options.force) {
    for (const id of ids) await update(id);
    return;
  }
  const { url, tokenFile } = options;
  if (url === undefined)
    throw usageError("--url or QUORATE_URL is required, to wait for each controller.");
  const client = new QuorateClient({ url, token: accessTokenOf(tokenFile) });
  await rollingUpdate(client, {
    ids,
    deploymentId,
    update,
    print: report,
    timeoutMs: RESTART_TIMEOUT_MS,
  });
}
