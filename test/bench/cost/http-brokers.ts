/** Brokers without data that use the HTTP API. Each has a client of its own. */

import { setMaxListeners } from "node:events";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { startIdleSession } from "../../harness/idle-session.ts";

const FIRST_BROKER_ID = 100;
/** Each registration wakes all running brokers, so larger groups need less work. */
const GROUP_SIZE = 50;

/**
 * Returns the function that stops them. It rejects if a session has reported an error since the
 * last one has started.
 */
export async function startHttpBrokers(
  access: Pick<QuorateClientOptions, "url" | "token">,
  count: number,
  isPlain: boolean,
): Promise<() => Promise<void>> {
  const stop = new AbortController();
  setMaxListeners(count, stop.signal);
  const errors: unknown[] = [];
  const options = { signal: stop.signal, onError: (error: unknown) => errors.push(error) };
  const start = (brokerId: number) => {
    const client = new QuorateClient({ ...access, ...(isPlain && { fetch }) });
    return startIdleSession(client, { brokerId, ...options });
  };
  const ids = Array.from({ length: count }, (_, index) => FIRST_BROKER_ID + index);
  while (ids.length > 0) await Promise.all(ids.splice(0, GROUP_SIZE).map(start));
  errors.length = 0;
  return async () => {
    stop.abort();
    if (errors.length > 0) throw errors[0];
  };
}
