// Authentication of HTTP clients for a quorum on this machine: off by default, because the gateway
// listens on loopback only. When a property turns it on, the first start creates an access token.

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CLIENT_BUFFER_PROPERTY } from "../../../src/controller/config/controller-config.ts";
import { ADDRESS_HEADER, AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { writeDurableFile, writePrivateFile } from "./private-files.ts";
import { newSecret } from "./secret-sources.ts";

const FILE = "bootstrap-token";
/**
 * The size of Kafka's largest request. Our usual default is lower, to fit Cloudflare's memory
 * limit.
 */
const CLIENT_BUFFER_BYTES = 100 * 1024 * 1024;

/** Controller properties with the defaults for a quorum that listens on loopback only. */
export function localProperties(
  given: Readonly<Record<string, string>> = {},
): Record<string, string> {
  // Without a proxy in front, clients could forge the header that contains their address.
  return {
    [AUTHENTICATION_REQUIRED]: "false",
    [ADDRESS_HEADER]: "",
    [CLIENT_BUFFER_PROPERTY]: String(CLIENT_BUFFER_BYTES),
    ...given,
  };
}

/**
 * The token that authenticates the creation of the cluster. It is kept until the first access token
 * was printed.
 */
export interface BootstrapToken {
  readonly text: string;
  /** True when an earlier start stopped before it printed the access token. */
  readonly isFromEarlierStart: boolean;
  /** Deletes the file. */
  remove(): void;
}

/** Reads the bootstrap token of a data folder; creates it when there is none. */
export function openBootstrapToken(dataPath: string): BootstrapToken {
  const path = join(dataPath, FILE);
  const isLeft = existsSync(path);
  if (!isLeft) writePrivateFile(path, newSecret());
  return {
    text: readFileSync(path, "utf8"),
    isFromEarlierStart: isLeft,
    remove: () => rmSync(path, { force: true }),
  };
}

/**
 * Reads the local token (`local-token.ts`) in the private folder of a process; creates it when
 * there is none.
 */
export function openLocalToken(folder: string): { readonly path: string; readonly text: string } {
  const path = join(folder, "local-token");
  if (!existsSync(path)) writeDurableFile(path, newSecret());
  return { path, text: readFileSync(path, "utf8").trim() };
}
