/** The position parameter and the response JSON that `GET updates` and heartbeats share. */

import * as v from "valibot";
import { concatBytes } from "../../../src/base/concat-bytes.ts";
import { isBehind, type WatchPart } from "../../../src/controller/call-data/watch.ts";
import { parsePosition } from "../../../src/controller/requests/reads/queries/watch/watch-position.ts";
import { SIZE } from "../../../src/limits/limits.ts";
import { text } from "./input.ts";

const encoder = new TextEncoder();

export const watchPosition = v.pipe(
  text(SIZE.httpUrlBytes),
  v.check(
    (position) => position === "" || parsePosition(position) !== null,
    "must be the position of a response or of an event, or the offset of a copy",
  ),
  v.description(
    "Where to continue: the position from your previous response with the same filter, or " +
      "the offset of your copy of the metadata. Omit it to begin with an image.",
  ),
);

/**
 * Encodes `MetadataUpdates` as JSON, between `before` and `after`. The events are already encoded,
 * so they are copied without parsing.
 */
export function updatesJson({ events, position }: WatchPart, before = "", after = ""): Uint8Array {
  const start = `${before}{"position":"${position}","has_more":${isBehind(position)},"events":[`;
  return concatBytes([encoder.encode(start), events, encoder.encode(`]}${after}`)]);
}
