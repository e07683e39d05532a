// Lets commands and shells find the deployment that `npm start` runs in the current folder.
// `quorate dev` writes its URL and token to a private file, and other commands use them as
// defaults.

import { existsSync, lstatSync, readFileSync, rmSync } from "node:fs";
import { parseEnv } from "node:util";
import { clusterPath, clusterUrl } from "../../client/http/cluster-path.ts";
import { PATH_LINE } from "../../host/output/command-path.ts";
import { LOOPBACK } from "../../host/ports.ts";
import { recordedHost } from "../../host/storage/data/data-lock.ts";
import { writeDurableFile } from "../../host/storage/secrets/private-files.ts";
import { DEFAULT_CLUSTER } from "../../workers/bindings/cluster-record.ts";

/** A private folder, which the running `quorate dev` has locked. */
export const RUN_FOLDER = ".wrangler/quorate";
/**
 * A file for shells to source. It exports only the PATH, because commands would send an exported
 * token to any URL.
 */
export const ENV_FILE = `${RUN_FOLDER}/env`;
/** Contains the path of the data folder, if the deployment runs the demo. */
const DEMO_FILE = `${RUN_FOLDER}/demo`;
/**
 * Unset the variables first. If one was already exported, assigning to it would export our value.
 */
const UNSET_LINE = "unset QUORATE_URL QUORATE_CLUSTER QUORATE_TOKEN QUORATE_TOKEN_FILE";

export interface LocalDeployment {
  /** The base URL, on loopback. */
  readonly url: string;
  /** An access token of the administrator of its default cluster. */
  readonly token: string;
}

export function publishDeployment({ url, token }: LocalDeployment, clusterId: string): void {
  const lines = [
    PATH_LINE,
    UNSET_LINE,
    `QUORATE_URL='${url}'`,
    `QUORATE_TOKEN='${token}'`,
    `CLUSTER_URL='${url}${clusterPath(clusterId)}'`,
  ];
  writeDurableFile(ENV_FILE, `${lines.join("\n")}\n`);
}

export function publishDemo(data: string): void {
  writeDurableFile(DEMO_FILE, data);
}

export function withdrawDeployment(): void {
  for (const file of [ENV_FILE, DEMO_FILE]) rmSync(file, { force: true });
}

/** The data folder of the demo that `quorate dev` runs in the current folder; null without one. */
export function localDemoData(): string | null {
  const isRunning = localDeployment() !== null && existsSync(DEMO_FILE);
  return isRunning ? readFileSync(DEMO_FILE, "utf8") : null;
}

/** Null unless this user runs `quorate dev` in the current folder now. */
export function localDeployment(): LocalDeployment | null {
  // The file survives a crash, and another program may have taken the port since.
  if (recordedHost(RUN_FOLDER) === null) return null;
  // In a shared folder such as /tmp, another user could plant this file to collect our tokens.
  const paths = [".wrangler", RUN_FOLDER, ENV_FILE];
  const isOwn = (path: string): boolean =>
    lstatSync(path, { throwIfNoEntry: false })?.uid === (process.getuid?.() ?? 0);
  if (!paths.every(isOwn)) return null;
  const assignments = readFileSync(ENV_FILE, "utf8").split(UNSET_LINE).at(-1) ?? "";
  const { QUORATE_URL: url, QUORATE_TOKEN: token } = parseEnv(assignments);
  return url?.startsWith(`http://${LOOPBACK}:`) && token ? { url, token } : null;
}

/** Returns the local administrator's token, but only if `url` is the local default cluster. */
export function localTokenFor(url: string): string | undefined {
  const local = localDeployment();
  if (local === null) return undefined;
  const addresses = [local.url, clusterUrl(local.url, DEFAULT_CLUSTER)];
  return addresses.includes(url.replace(/\/$/, "")) ? local.token : undefined;
}
