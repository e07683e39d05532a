// Derives the configurations of separate Workers from wrangler.toml: one for the gateway, and one for each controller.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import {
  controllerIds,
  type DeploymentVars,
  deploymentProblem,
} from "../../workers/bindings/placement.ts";
import { wranglerPath } from "./wrangler.ts";

/** The content of a Wrangler configuration. */
export interface WorkerConfig {
  readonly name: string;
  readonly main: string;
  readonly vars: DeploymentVars;
  readonly [setting: string]: unknown;
}

const FOLDER = ".wrangler/workers";
const CLASS_NAME = "ControllerObject";
const REGISTRY = { name: "REGISTRY", class_name: "RegistryObject" };
/** By default new code waits up to five minutes for an object to hibernate, which a busy one never does. */
const IMMEDIATE_UPDATE = { code_update_strategy: { mode: "immediate" } };
/** Controllers get no other setting, so that no route leads to them. */
const SHARED_SETTINGS = [
  "account_id",
  "build",
  "compatibility_date",
  "compatibility_flags",
  "limits",
  "observability",
];

/** Reads wrangler.toml in the current folder. Throws for invalid variables. */
export async function readDeployment(): Promise<WorkerConfig> {
  wranglerPath();
  const { experimental_readRawConfig: readConfig } = await import("wrangler");
  const config = { vars: {}, ...readConfig({ config: "wrangler.toml" }).rawConfig } as WorkerConfig;
  const problem = deploymentProblem(config.vars);
  if (problem !== null) throw new Error(`wrangler.toml: ${problem}`);
  const objects = config.durable_objects as { bindings?: { name: string }[] } | undefined;
  if (!objects?.bindings?.some(({ name }) => name === REGISTRY.name))
    throw new Error(`wrangler.toml: the Durable Object binding ${REGISTRY.name} is missing`);
  return { ...config, main: resolve(config.main) };
}

/** Has a name of its own, so that it cannot replace a Worker of `wrangler deploy` and hide that cluster. */
export function gatewayConfig(base: WorkerConfig): WorkerConfig {
  const bindings = controllerIds(base.vars).map((id) => bindingTo(base, id));
  return {
    ...base,
    name: `${base.name}-gateway`,
    migrations: migrationsOf(base, REGISTRY.class_name),
    durable_objects: { bindings: [...bindings, REGISTRY], ...IMMEDIATE_UPDATE },
  };
}

/** The Worker of one controller, with bindings to `peerIds`. A binding needs a Worker that exists already. */
export function controllerWorkerConfig(
  base: WorkerConfig,
  id: number,
  peerIds = controllerIds(base.vars),
): WorkerConfig {
  const own = { name: `CONTROLLER_${id}`, class_name: CLASS_NAME };
  const peers = peerIds.filter((peerId) => peerId !== id).map((peerId) => bindingTo(base, peerId));
  return {
    ...Object.fromEntries(SHARED_SETTINGS.map((name) => [name, base[name]])),
    name: bindingTo(base, id).script_name,
    main: join(dirname(base.main), "controller-worker.ts"),
    migrations: migrationsOf(base, CLASS_NAME),
    vars: base.vars,
    workers_dev: false,
    preview_urls: false,
    durable_objects: { bindings: [own, ...peers], ...IMMEDIATE_UPDATE },
  };
}

/** Writes a configuration for Wrangler; returns its path. */
export function writeConfig(config: WorkerConfig): string {
  mkdirSync(FOLDER, { recursive: true });
  const path = join(FOLDER, `${config.name}.json`);
  writeFileSync(path, JSON.stringify(config, null, 2));
  return path;
}

/** Each Worker has one of the classes. */
function migrationsOf({ migrations = [] }: WorkerConfig, className: string): unknown[] {
  const all = migrations as readonly { readonly new_sqlite_classes?: readonly string[] }[];
  return all.filter((migration) => migration.new_sqlite_classes?.includes(className));
}

function bindingTo({ name }: WorkerConfig, id: number) {
  return {
    name: `CONTROLLER_${id}`,
    class_name: CLASS_NAME,
    script_name: `${name}-controller-${id}`,
  };
}
