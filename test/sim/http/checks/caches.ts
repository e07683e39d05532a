/** A cache never goes back, and after each update it equals the committed image at its offset. */

import type {
  MetadataCache,
  MetadataItem,
  WatchFilter,
} from "../../../../client/quorate-client.ts";
import { complete } from "../../../../src/base/steps.ts";
import { itemJson } from "../../../../src/controller/requests/reads/queries/item-json.ts";
import { imagePage } from "../../../../src/controller/requests/reads/queries/read-image.ts";
import { selectedBy, sortedLines } from "../../../harness/watched-image.ts";
import type { HttpWorld } from "../world.ts";

const WHOLE = { after: null, limit: 100_000 };
const UNFILTERED = { brokerId: null, topics: null };

export function checkCache(world: HttpWorld, cache: MetadataCache, filter: WatchFilter): void {
  const { committed } = world;
  let lastOffset = -1;
  cache.onChange(({ offset }) => {
    const fail = (fact: string) =>
      world.fail("cache-equals-image", `${world.clock.current.name} at offset ${offset} ${fact}`);
    if (offset < lastOffset) return fail(`was at ${lastOffset} before`);
    if (offset > committed.view.offset) return fail("is beyond the committed log");
    lastOffset = offset;
    const { items } = complete(imagePage(committed.viewAt(offset), WHOLE, UNFILTERED));
    const expected = sortedLines(selectedBy(filter, items.map(itemJson) as MetadataItem[]));
    const cached = sortedLines(cache.items());
    const extra = cached.filter((line) => !expected.includes(line));
    const missing = expected.filter((line) => !cached.includes(line));
    if (extra.length + missing.length > 0) fail(`has [${extra}] and lacks [${missing}]`);
    world.coverage.count("cache compared");
  });
}
