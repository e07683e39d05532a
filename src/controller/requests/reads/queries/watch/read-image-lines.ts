/** Reads the image at one offset as lines of JSON, from the pages that watches use too. */

import { encodeUtf8 } from "../../../../../base/byte-writer.ts";
import type { Steps } from "../../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../../base/work-budget.ts";
import { PAGE, type Page } from "../../../../call-data/api.ts";
import type { Past } from "../history/past.ts";
import { metadataRead } from "../read-entry.ts";
import { FIRST_PAGE } from "../read-image.ts";
import { readAllMetadata } from "../read-permissions.ts";
import type { ImagePage, ImagePages } from "./image-pages.ts";

/** A read ends with the page that reaches this size. */
export const IMAGE_CHUNK_BYTES = 1024 * 1024;
const EVERYTHING = { brokerId: null, topics: null };

export interface ImageContext {
  readonly images: ImagePages;
  readonly budget: WorkBudget;
  past(): Past;
}

interface ImageLines {
  /** In UTF-8, with a newline after each item. */
  readonly lines: Uint8Array;
  readonly itemCount: number;
  /** The position of the next read; null at the end of the image. */
  readonly next: string | null;
}

export const imageReads = {
  image: metadataRead({
    input: { page: PAGE },
    permission: readAllMetadata,
    run: (_, { page }, context: ImageContext) => readLines(page, context),
  }),
};

function* readLines({ after, limit }: Page, context: ImageContext): Steps<ImageLines> {
  const { images, budget } = context;
  const past = context.past();
  let text = "";
  let itemCount = 0;
  let next: string | null = after ?? FIRST_PAGE;
  while (next !== null && itemCount < limit && text.length < IMAGE_CHUNK_BYTES) {
    const page: ImagePage = yield* images.page(
      past,
      past.offset,
      EVERYTHING,
      next,
      limit - itemCount,
    );
    for (const item of page.items) text += `${item}\n`;
    itemCount += page.items.length;
    next = page.next;
  }
  budget.spend((WorkCost.LOG_KILOBYTE * text.length) / 1024);
  return { lines: encodeUtf8(text), itemCount, next };
}
