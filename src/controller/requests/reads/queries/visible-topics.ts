/** The topics that a caller may see, in name order and page by page. */

import { PAUSE, type Pause, type Steps } from "../../../../base/steps.ts";
import type { MetadataView, TopicState } from "../../../../state/model/metadata-view.ts";
import {
  ALL_NAMES,
  hasLegalCharacters,
  type NameRange,
} from "../../../../state/model/topic-name.ts";
import type { Page } from "../../../call-data/api.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage, type VisiblePageOfItems } from "./paging.ts";

/** The topics on which a caller has a permission. */
export interface TopicVisibility {
  /** No topic outside of these ranges is visible. */
  readonly ranges: readonly NameRange[];
  isVisible(name: string): boolean;
}

/** Throws an InvalidPositionError for an invalid position of the page. */
export function visibleTopics(
  view: MetadataView,
  { after, limit }: Page,
  { ranges, isVisible }: TopicVisibility,
  prefix = "",
): Steps<VisiblePageOfItems<TopicState>> {
  const afterName = after === null ? "" : new PositionReader(after).text();
  return takeVisiblePage(topicsIn(view, ranges, afterName, prefix), {
    limit,
    positionOf: ({ name }: TopicState) => [name],
    isVisible: ({ name }) => isVisible(name),
  });
}

function* topicsIn(
  view: MetadataView,
  ranges: readonly NameRange[],
  afterName: string,
  prefix: string,
): Iterable<TopicState | Pause> {
  if (prefix !== "" && !hasLegalCharacters(prefix)) return;
  const prefixEnd = prefix + ALL_NAMES.end;
  for (let { start, end } of ranges) {
    if (start < prefix) start = prefix;
    if (end > prefixEnd) end = prefixEnd;
    if (start >= end || afterName >= end) continue;
    yield* view.searchTopics(afterName, { start, end });
    yield PAUSE;
  }
}
