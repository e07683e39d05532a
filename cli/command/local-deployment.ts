// How commands and shells find the deployment that `npm start` runs in the current folder.

import { lstatSync, readFileSync, rmSync } from "node:fs";
import { parseEnv } from "node:util";
import { clusterPath, clusterUrl } from "../../client/http/cluster-path.ts";
import { LOOPBACK } from "../../host/ports.ts";
import { recordedHost } from "../../host/storage/data/data-lock.ts";
import { writeDurableFile } from "../../host/storage/secrets/private-files.ts";
import { DEFAULT_CLUSTER } from "../../workers/bindings/cluster-record.ts";

/** A private folder, which the running `quorate dev` has locked. */
export const RUN_FOLDER = ".wrangler/quorate";
/**
 * Assignments for a shell. They export nothing, because commands send an exported token to every
 * address.
 */
export const ENV_FILE = `${RUN_FOLDER}/env`;
/** An assignment to a variable that the shell has exported before would export the new value. */
const UNSET_LINE = "unset QUORATE_URL QUORATE_CLUSTER QUORATE_TOKEN QUORATE_TOKEN_FILE";

export interface LocalDeployment {
  /** The base URL, on loopback. */
  readonly url: string;
  /** An access token of the administrator of its default cluster. */
  readonly token: string;
}

export function publishDeployment({ url, token }: LocalDeployment, clusterId: string): void {
  const lines = [
    UNSET_LINE,
    `QUORATE_URL='${url}'`,
    `QUORATE_TOKEN='${token}'`,
    `CLUSTER_URL='${url}${clusterPath(clusterId)}'`,
  ];
  writeDurableFile(ENV_FILE, `${lines.join("\n")}\n`);
}

export function withdrawDeployment(): void {
  rmSync(ENV_FILE, { force: true });
}

/** Null unless this user runs `quorate dev` in the current folder now. */
export function localDeployment(): LocalDeployment | null {
  // The file remains after a crash, when another program can take the port.
  if (recordedHost(RUN_FOLDER) === null) return null;
  // In a shared folder such as /tmp, another user could redirect commands with their tokens.
  const paths = [".wrangler", RUN_FOLDER, ENV_FILE];
  const isOwn = (path: string): boolean =>
    lstatSync(path, { throwIfNoEntry: false })?.uid === (process.getuid?.() ?? 0);
  if (!paths.every(isOwn)) return null;
  const assignments = readFileSync(ENV_FILE, "utf8").replace(UNSET_LINE, "");
  const { QUORATE_URL: url, QUORATE_TOKEN: token } = parseEnv(assignments);
  return url?.startsWith(`http://${LOOPBACK}:`) && token ? { url, token } : null;
}

/** The stored token if `url` is the address of its cluster, and otherwise undefined. */
export function localTokenFor(url: string): string | undefined {
  const local = localDeployment();
  if (local === null) return undefined;
  const addresses = [local.url, clusterUrl(local.url, DEFAULT_CLUSTER)];
  return addresses.includes(url.replace(/\/$/, "")) ? local.token : undefined;
}
