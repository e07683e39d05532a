// `quorate status --watch`: the status and the latest events, refreshed until the command is
// stopped.

import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { failureSentence } from "../../client/http/unavailable.ts";
import { isDenial, isTemporary, verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { explain } from "../../host/output/explain.ts";
import { recentEventLines } from "./log.ts";
import { readStatus, type Status } from "./status.ts";

/**
 * Yields a new screen whenever the status changes. An outage is shown, but a refused token throws.
 */
export async function* statusScreens(
  client: QuorateClient,
  intervalMs: number,
): AsyncGenerator<Status, void, undefined> {
  let mayReadLog = true;
  const eventLines = (): Promise<string[]> =>
    recentEventLines(client).then(
      (lines) => ["", ...lines],
      (error: unknown) => {
        if (isTemporary(error)) return ["", `Cannot read the events. ${failureSentence(error)}`];
        if (verdictOf(error) !== 403) throw error;
        // Stop asking. A token with only --monitor may not read the log, and every denial is
        // logged.
        mayReadLog = false;
        return [];
      },
    );
  for (let shown = ""; ; ) {
    const screen = await readStatus(client)
      .then(async (status) =>
        mayReadLog && status.health !== "unavailable"
          ? { ...status, lines: [...status.lines, ...(await eventLines())] }
          : status,
      )
      .catch(failedStatus);
    if (screen.lines.join("\n") !== shown) yield screen;
    shown = screen.lines.join("\n");
    await sleep(intervalMs);
  }
}

function failedStatus(error: unknown): Status {
  if (!(error instanceof QuorateError) || isDenial(error)) throw error;
  const lines = [explain(error)];
  return { health: "unavailable", problems: lines, lines };
}
