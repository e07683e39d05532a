// What the commands that send requests to a gateway share: their options, and their client.

import type { Command } from "commander";
import { verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { gatewayClient } from "../../host/network/outbound/gateway-client.ts";
import { explain } from "../../host/output/explain.ts";
import { accessTokenOf, withTokenOptions } from "./access-token.ts";
import { urlListOption, withClusterOption } from "./arguments.ts";
import { fetchWithClock } from "./cluster-clock.ts";
import { CONNECTION_OPTIONS } from "./command-tree.ts";
import { CommandError, exitWithError, requestErrorOf } from "./exit-status.ts";
import { localDeployment, localTokenFor } from "./local-deployment.ts";
import { type Output, show } from "./output.ts";

export interface GatewayOptions {
  /** One or more base URLs, separated by commas. */
  readonly url: string;
  readonly tokenFile?: string;
}

/** The address of controllers on this machine. */
const DEFAULT_URL = "http://127.0.0.1:8080";
const NOT_STARTED = "\nCommands find `npm start` only while it runs, and only in its folder.";
/** Kept short because a user is waiting. A gateway without a leader responds after 5 s. */
const TIMEOUT_MS = 15_000;
const MAX_TRIES = 2;
/**
 * Extra time for several URLs. Each attempt first searches them, which takes 2 s without a leader.
 */
const SEARCHES_MS = 5000;

export function addClientCommand(parent: Command, name: string, description: string): Command {
  const command = parent.command(name).description(description).optionsGroup(CONNECTION_OPTIONS);
  const byDefault = `that of \`npm start\` in this folder, or \`${DEFAULT_URL}\``;
  command.addOption(urlListOption().default(DEFAULT_URL, byDefault)).hook("preAction", () => {
    const local = hasDefaultUrl(command) ? localDeployment() : null;
    if (local !== null) command.setOptionValue("url", local.url);
  });
  return withClusterOption(withTokenOptions(command)).optionsGroup("Options:");
}

/** The arguments that a suggested command needs to reach the same cluster as this command. */
export function connectionArguments(command: Command): string[] {
  const { url, tokenFile } = command.opts<GatewayOptions>();
  const impliedUrl = process.env.QUORATE_URL ?? localDeployment()?.url ?? DEFAULT_URL;
  return [
    ...(url === impliedUrl ? [] : ["--url", url]),
    ...(tokenFile === undefined ? [] : ["--token-file", tokenFile]),
  ];
}

function hasDefaultUrl(command: Command): boolean {
  return command.getOptionValueSource("url") === "default";
}

export function clientOf({ url, tokenFile }: GatewayOptions): QuorateClient {
  const token = accessTokenOf(tokenFile) ?? localTokenFor(url);
  const timeoutMs = TIMEOUT_MS + (url.includes(",") ? SEARCHES_MS : 0);
  return gatewayClient({ url, token, timeoutMs, maxTries: MAX_TRIES, fetch: fetchWithClock });
}

/**
 * Wraps `action` for Commander. It is called with a client, followed by the command's arguments and
 * options. Its result is printed, and advice is added to its errors.
 */
export function run<A extends unknown[]>(
  action: (client: QuorateClient, ...parameters: A) => Promise<Output> | Promise<void>,
): (this: Command, ...parameters: A) => Promise<void> {
  return async function (...parameters) {
    process.stdout.off("error", exitOnClosedPipe).on("error", exitOnClosedPipe);
    let client: QuorateClient | undefined;
    try {
      client = clientOf(this.opts<GatewayOptions>());
      const output = await action(client, ...parameters);
      if (output) show(output);
    } catch (error) {
      if (error instanceof CommandError) throw error;
      const isDenied = verdictOf(requestErrorOf(error)) === 403;
      const caller = isDenied ? await client?.caller().catch(() => null) : null;
      const isMissing = requestErrorOf(error)?.status === null && hasDefaultUrl(this);
      // `explain` also replaces line breaks, so that text from the gateway cannot forge output
      // lines.
      const message = explain(error, caller?.value.principal);
      throw new Error(isMissing ? message + NOT_STARTED : message, { cause: error });
    }
  };
}

/** Exits quietly if the reader closes the pipe, as in `quorate log | head`. */
function exitOnClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") exitWithError(error);
  process.exit();
}
