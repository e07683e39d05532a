/** The access token that a command sends. */

import { type Command, Option } from "commander";
import {
  headerProblem,
  readSecretFile,
  secretFromEnvironment,
} from "../../host/storage/secrets/secret-sources.ts";
import { CommandError, ExitStatus, usageError } from "./exit-status.ts";

/** Adds `--token-file`, and refuses a token among the arguments. */
export function withTokenOptions(command: Command): Command {
  const refuse = (): never => {
    throw usageError(
      "--token is not allowed, because other users can read arguments. Use --token-file or QUORATE_TOKEN.",
    );
  };
  return command
    .option(
      "--token-file <path>",
      "file with the access token (default: the variable QUORATE_TOKEN)",
    )
    .addOption(new Option("--token <text>").hideHelp().argParser(refuse));
}

/**
 * Returns the content of `--token-file`, or else QUORATE_TOKEN; undefined when neither is set or
 * the variable is empty. Throws for a token that could never be sent.
 */
export function accessTokenOf(path: string | undefined): string | undefined {
  const token = path === undefined ? secretFromEnvironment("QUORATE_TOKEN") : readSecretFile(path);
  const source = path ?? (process.env.QUORATE_TOKEN_FILE || "QUORATE_TOKEN");
  const problem = headerProblem(token, source);
  if (problem !== null) throw new CommandError(problem, ExitStatus.DENIED);
  return token;
}
