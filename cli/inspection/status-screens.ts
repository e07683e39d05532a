// `quorate status --watch`: the status and the latest events, refreshed until the command is
// stopped.

import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { failureSentence } from "../../client/http/unavailable.ts";
import { isDenial, isTemporary, verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { explain } from "../../host/output/explain.ts";
import { timeText } from "../command/moment.ts";
import { isPending } from "./is-pending.ts";
import { recentEventLines } from "./log.ts";
import { readStatus, type Status } from "./status.ts";

/** A refresh can take until the client's timeout. After this long, we mark the screen as old. */
const OVERDUE_MS = 3000;

/**
 * Yields a new screen whenever the status changes. An outage is shown, but a refused token throws.
 */
export async function* statusScreens(
  client: QuorateClient,
  intervalMs: number,
  overdueMs = OVERDUE_MS,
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
  let last: { readonly screen: Status; readonly readMs: number } | null = null;
  for (let shown = ""; ;) {
    const reading = readStatus(client)
      .then(async (status) =>
        mayReadLog && status.health !== "unavailable"
          ? { ...status, lines: [...status.lines, ...(await eventLines())] }
          : status,
      )
      .catch(failedStatus);
    // A screen that reports an outage stays true while the cluster does not answer.
    if (
      last !== null &&
      last.screen.health !== "unavailable" &&
      (await isPending(reading, overdueMs))
    ) {
      yield overdueStatus(last.screen, last.readMs);
      shown = "";
    }
    const screen: Status = await reading;
    last = { screen, readMs: Date.now() };
    if (screen.lines.join("\n") !== shown) yield screen;
    shown = screen.lines.join("\n");
    await sleep(intervalMs);
  }
}

function overdueStatus({ lines }: Status, readMs: number): Status {
  const problem = `NOT CURRENT: the cluster has not answered since ${timeText(readMs)}.`;
  return {
    health: "unknown",
    problems: [problem],
    lines: [`${problem} This was its status then.`, "", ...lines],
  };
}

function failedStatus(error: unknown): Status {
  if (!(error instanceof QuorateError) || isDenial(error)) throw error;
  const lines = [explain(error)];
  return { health: "unavailable", problems: lines, lines };
}
