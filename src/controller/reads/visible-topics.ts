/** The topics that a caller may see, in name order and page by page. */

import type { Steps } from "../../base/steps.ts";
import type { MetadataView, TopicState } from "../../state/model/metadata-view.ts";
import type { Page } from "../api/api.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage, type VisiblePageOfItems } from "./paging.ts";

/** Throws an InvalidPositionError for an invalid position of the page. */
export function visibleTopics(
  view: MetadataView,
  { after, limit }: Page,
  isTopicVisible: (name: string) => boolean,
  prefix = "",
): Steps<VisiblePageOfItems<TopicState>> {
  const afterName = after === null ? "" : new PositionReader(after).text();
  return takeVisiblePage(view.searchTopics(afterName, prefix), {
    limit,
    positionOf: ({ name }: TopicState) => [name],
    isVisible: ({ name }) => isTopicVisible(name),
  });
}
