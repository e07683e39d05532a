// Formats the error of a command as one line, with advice.

import { QuorateError } from "../../src/client/http/quorate-error.ts";
import { printable } from "./table.ts";

/** Prints the error that has ended a command, and exits. */
export function exitWithError(error: unknown, status = 1): never {
  const message = error instanceof Error ? error.message : String(error);
  for (const line of message.split("\n")) console.error(printable(line));
  process.exit(status);
}

export function explain(error: unknown): string {
  if (!(error instanceof QuorateError)) {
    return printable(error instanceof Error ? error.message : String(error));
  }
  const parts = [printable(error.message).replace(/(?<![.?])$/, ".")];
  if (error.isOutcomeUnknown) {
    parts.push("The change may have been applied. Check before retrying.");
  }
  const advice = adviceFor(error);
  if (advice !== null) parts.push(advice);
  if (error.requestId !== null) parts.push(`(request ${error.requestId})`);
  return parts.join(" ");
}

function adviceFor({ status, retryAfterMs, message }: QuorateError): string | null {
  switch (status) {
    case null:
      if (message.includes("certificate"))
        return "For a private certificate, set NODE_EXTRA_CA_CERTS.";
      return "Is a quorum running there? Use --url for another address.";
    case 401:
      return "Pass a valid access token with --token-file or QUORATE_TOKEN. Each cluster has its own.";
    case 403:
      return "Use an access token with this permission (--token-file or QUORATE_TOKEN).";
    case 429:
      return `Retry in ${Math.ceil((retryAfterMs ?? 1000) / 1000)} s.`;
    case 503:
      return "Check that a majority of the controllers is running, then retry.";
    default:
      return null;
  }
}
