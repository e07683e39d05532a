// `quorate status --watch`: the status and the latest events, refreshed until the command is stopped.

import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "../../src/client/http/quorate-error.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { explain } from "./explain.ts";
import { recentEventLines } from "./log.ts";
import { readStatus } from "./status.ts";

/**
 * Yields the lines of the screen whenever they change. An unavailable cluster is a screen like any other; a refused token
 * ends the command.
 */
export async function* statusScreens(
  client: QuorateClient,
  intervalMs: number,
): AsyncGenerator<readonly string[], void, undefined> {
  let mayReadLog = true;
  const eventLines = (): Promise<string[]> =>
    recentEventLines(client).then(
      (lines) => ["", ...lines],
      (error: unknown) => {
        if (statusOf(error) !== 403) throw error;
        // The role --monitor may not read the log, and the controller logs every denial.
        mayReadLog = false;
        return [];
      },
    );
  for (let shown = ""; ; ) {
    const lines = await readStatus(client)
      .then(async ({ health, lines: status }) =>
        mayReadLog && health !== "unavailable" ? [...status, ...(await eventLines())] : status,
      )
      .catch(failureLines);
    if (lines.join("\n") !== shown) yield lines;
    shown = lines.join("\n");
    await sleep(intervalMs);
  }
}

function failureLines(error: unknown): readonly string[] {
  if (!(error instanceof QuorateError) || error.status === 401 || error.status === 403) throw error;
  return [explain(error)];
}

function statusOf(error: unknown): number | null {
  return error instanceof QuorateError ? error.status : null;
}
