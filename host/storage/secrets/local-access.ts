// Authentication of HTTP clients for a quorum on this machine: off by default, because the gateway
// listens on loopback only. When a property turns it on, the first start creates an access token.
// Otherwise an authorizer makes the gateway require the local token.

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  CLIENT_BUFFER_PROPERTY,
  controllerConfig,
} from "../../../src/controller/config/controller-config.ts";
import type { LocalToken } from "../../../workers/bindings/host.ts";
import { ADDRESS_HEADER, AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { writeDurableFile, writePrivateFile } from "./private-files.ts";
import { newSecret } from "./secret-sources.ts";

/**
 * The variable with which `quorate start --processes` makes its controllers share a local token.
 */
export const LOCAL_TOKEN_FOLDER = "QUORATE_LOCAL_TOKEN_FOLDER";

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
 * was saved.
 */
export interface BootstrapToken {
  readonly text: string;
  /** True when an earlier start stopped before it saved the access token. */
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

/** The file in which `quorate start` and `npm start` save the administrator's first token. */
export function adminTokenFile(data: string): string {
  return join(data, "admin.token");
}

export function saveAdminToken(data: string, token: string): void {
  writeDurableFile(adminTokenFile(data), `${token}\n`);
}

/**
 * The local token of `quorate start`, if it needs one. An open HTTP API would bypass the
 * authorizer, so that takes an explicit property, as it does under `quorate controller`.
 */
export function localTokenOfStart(
  data: string,
  given: Readonly<Record<string, string>> = {},
): LocalToken | undefined {
  if (AUTHENTICATION_REQUIRED in given) return undefined;
  return controllerConfig(localProperties(given)).authorizerEnabled
    ? openLocalToken(data)
    : undefined;
}

/**
 * Reads the local token (`local-token.ts`) in the private folder of a process; creates it when
 * there is none.
 */
export function openLocalToken(folder: string): LocalToken {
  const path = join(folder, "local-token");
  if (!existsSync(path)) writeDurableFile(path, newSecret());
  return { path, text: readFileSync(path, "utf8").trim() };
}
