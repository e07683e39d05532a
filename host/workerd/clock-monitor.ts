// Detects that the system clock was set back, which stalls workerd's timers, so that the host can
// restart workerd. We poll the process, and it compares two of its own clock readings. A late
// response from a busy or suspended process therefore cannot be mistaken for a clock change.

import { Agent, get, type RequestOptions } from "node:http";
import { text } from "node:stream/consumers";
import { CLOCK_PATH } from "../../workers/bindings/system-clock.ts";

const INTERVAL_MS = 500;
/** Smaller steps, such as a leap second, are quicker to wait out than to fix with a restart. */
const MAX_SET_BACK_MS = 1000;

/**
 * Calls `onSetBack` with the reason whenever the process at `baseUrl` needs a restart. `socketPath`
 * replaces the host and the port of the URL. Returns the function that ends the checks.
 */
export function monitorClock(
  baseUrl: string,
  onSetBack: (reason: string) => void | Promise<void>,
  socketPath?: string,
): () => void {
  const agent = new Agent({ keepAlive: true });
  let isClosed = false;
  const timer = setTimeout(async () => {
    const setBackMs = await askSetBackMs(baseUrl, { agent, socketPath });
    if (isClosed) return;
    if (setBackMs > MAX_SET_BACK_MS)
      await onSetBack(`the clock was set back by ${Math.ceil(setBackMs / 1000)} s`);
    if (!isClosed) timer.refresh();
  }, INTERVAL_MS);
  return () => {
    isClosed = true;
    clearTimeout(timer);
    agent.destroy();
  };
}

/** NaN if the process does not run. */
function askSetBackMs(baseUrl: string, options: RequestOptions): Promise<number> {
  return new Promise((resolve) => {
    const fail = (): void => resolve(Number.NaN);
    get(`${baseUrl}${CLOCK_PATH}`, options, (response) => {
      text(response).then((body) => resolve(Number(body)), fail);
    }).on("error", fail);
  });
}
