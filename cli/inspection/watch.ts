// `quorate watch`: prints the metadata and then each change, one item per line.

import type { MetadataChange } from "../../client/generated/types.ts";
import { MetadataCache, type QuorateClient } from "../../client/quorate-client.ts";
import { changeLine } from "../../client/sentences/changes.ts";
import { printable } from "../../host/output/table.ts";
import { logJson } from "../../src/base/log-json.ts";
import { isJson, write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";

interface WatchOptions {
  readonly broker?: number;
  readonly topics?: string[];
  readonly changesOnly: boolean;
}

/** Runs until a signal stops it. Throws when the gateway refuses the watch, or is unreachable for the time limit of a request. */
export async function printWatch(client: QuorateClient, options: WatchOptions): Promise<void> {
  const cache = new MetadataCache(client, { brokerId: options.broker, topics: options.topics });
  let isHidden = options.changesOnly;
  cache.onChange(({ offset, changes }) => {
    for (const { before, after } of isHidden ? [] : changes) {
      const kind = before === null ? "ADDED" : after === null ? "REMOVED" : "CHANGED";
      const change: MetadataChange = { change: kind, offset, before, after };
      write(isJson() ? logJson(change) : `${offset} ${printable(changeLine(change))}`);
    }
    isHidden = false;
  });
  const failure = new Promise((_, reject) => cache.onError(reject));
  try {
    await Promise.race([stopSignal(), cache.start().then(() => failure)]);
  } finally {
    await cache.close();
  }
}
