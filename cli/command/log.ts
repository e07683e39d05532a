// `quorate log`: prints committed records, one per line.

import { logJson } from "../../src/base/log-json.ts";
import type { LogFilter } from "../../src/client/areas/log.ts";
import type { LogRecord } from "../../src/client/generated/types.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";

interface LogCommand extends LogFilter {
  /** The first offset; when absent 0, or the end of the log with `follow`. */
  readonly from?: number | undefined;
  /** Whether to continue with records as they are committed. */
  readonly follow: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** `--follow` fails after the gateway has been unreachable for this long. */
const MAX_DISCONNECTED_MS = 300_000;

export async function* logLines(
  client: QuorateClient,
  { from, follow, ...rest }: LogCommand,
): AsyncGenerator<string, void, undefined> {
  if (follow) {
    // Fails at once for a wrong URL or token; the feed would retry.
    await client.caller({ signal: rest.signal });
    const feed = client.log.feed({ from, ...rest, timeoutMs: MAX_DISCONNECTED_MS });
    for await (const record of feed) yield lineOf(record);
    return;
  }
  let offset = from ?? 0;
  for (;;) {
    const { value } = await client.log.read({ offset, ...rest });
    for (const record of value.data) yield lineOf(record);
    if (value.next_offset >= value.high_watermark) return;
    offset = value.next_offset;
  }
}

function lineOf({ offset, timestamp_ms: timestampMs, type, data }: LogRecord): string {
  return `${offset} ${new Date(timestampMs).toISOString()} ${type} ${logJson(data as object)}`;
}
