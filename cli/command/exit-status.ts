// Maps errors to exit statuses. Statuses from 64 up follow sysexits.h, which leaves 2 to 4 for
// commands such as `quorate doctor` to report what they found.

import { messageOf, QuorateError } from "../../client/http/quorate-error.ts";
import { isDenial, isTemporary } from "../../client/http/verdict.ts";
import { explain } from "../../host/output/explain.ts";
import { logJson } from "../../src/base/log-json.ts";
import { isJson, note } from "./output.ts";

export const ExitStatus = {
  FAILED: 1,
  USAGE: 64,
  REFUSED: 65,
  NOT_FOUND: 66,
  UNAVAILABLE: 69,
  OUTCOME_UNKNOWN: 75,
  DENIED: 77,
} as const;

export const EXIT_MEANINGS: Readonly<Record<number, string>> = {
  0: "success",
  [ExitStatus.FAILED]: "any other failure, or the confirmation was declined",
  [ExitStatus.USAGE]: "invalid arguments, or --yes is missing",
  [ExitStatus.REFUSED]: "the cluster has refused the request as invalid, or as a conflict",
  [ExitStatus.NOT_FOUND]: "the topic, broker, token or other resource does not exist",
  [ExitStatus.UNAVAILABLE]: "the cluster is unreachable, has no leader, or is busy; retry later",
  [ExitStatus.OUTCOME_UNKNOWN]: "the change may have been applied; check before you retry",
  [ExitStatus.DENIED]: "the access token is missing or invalid, or lacks a permission",
};

/** An error with an exit status of its own. */
export class CommandError extends Error {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

export function usageError(message: string): CommandError {
  return new CommandError(message, ExitStatus.USAGE);
}

/** The failed request that has caused an error; null if there is none. */
export function requestErrorOf(error: unknown): QuorateError | null {
  if (error instanceof QuorateError) return error;
  return error instanceof Error ? requestErrorOf(error.cause) : null;
}

export function exitStatusOf(error: unknown): number {
  if (error instanceof CommandError) return error.status;
  if (!(error instanceof QuorateError))
    return error instanceof Error ? exitStatusOf(error.cause) : ExitStatus.FAILED;
  if (error.isOutcomeUnknown) return ExitStatus.OUTCOME_UNKNOWN;
  if (isTemporary(error)) return ExitStatus.UNAVAILABLE;
  if (isDenial(error)) return ExitStatus.DENIED;
  return error.status === 404 ? ExitStatus.NOT_FOUND : ExitStatus.REFUSED;
}

/** Prints the error that has ended a command, and exits. */
export function exitWithError(error: unknown, status = exitStatusOf(error)): never {
  const plain = messageOf(error);
  const message = error instanceof QuorateError ? explain(error) : plain;
  const { errorCode = null, requestId = null } = requestErrorOf(error) ?? {};
  const fields = { message, exit_status: status, error_code: errorCode, request_id: requestId };
  for (const line of isJson() ? [logJson(fields)] : message.split("\n")) note(line);
  process.exit(status);
}
