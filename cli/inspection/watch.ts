// `quorate watch`: prints the metadata and then each change, one item per line.

import { MetadataCache } from "../../client/cache/metadata-cache.ts";
import type { MetadataChange } from "../../client/generated/types.ts";
import { isDenial } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { changeLine } from "../../client/sentences/changes.ts";
import { explain } from "../../host/output/explain.ts";
import { printable } from "../../host/output/table.ts";
import { logJson } from "../../src/base/log-json.ts";
import { isJson, note, write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";

interface WatchOptions {
  readonly broker?: number;
  readonly topics?: string[];
  readonly changesOnly: boolean;
}

/**
 * Runs until a stop signal. Throws if the initial metadata cannot be read, or access is revoked.
 */
export async function printWatch(client: QuorateClient, options: WatchOptions): Promise<void> {
  // Fail now if the URL is wrong. The cache would keep retrying until its timeout.
  await client.cluster.id();
  const denied = new AbortController();
  const { broker: brokerId, topics } = options;
  const cache = new MetadataCache(client, { brokerId, topics, signal: denied.signal });
  let isHidden = options.changesOnly;
  cache.onChange(({ offset, changes }) => {
    for (const { before, after } of isHidden ? [] : changes) {
      const kind = before === null ? "ADDED" : after === null ? "REMOVED" : "CHANGED";
      const change: MetadataChange = { change: kind, offset, before, after };
      write(isJson() ? logJson(change) : `${offset} ${printable(changeLine(change))}`);
    }
    isHidden = false;
  });
  cache.onError((error) => {
    if (isDenial(error)) denied.abort(error);
    else note(`${explain(error)} Reconnecting.`);
  });
  try {
    await Promise.race([
      stopSignal(),
      cache.start().then(() => cache.waitFor(Number.POSITIVE_INFINITY)),
    ]);
  } finally {
    await cache.close();
  }
}
