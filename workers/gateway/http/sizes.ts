/** Size limits of requests. */

import { HttpError } from "./kafka-error.ts";
import { checkHost } from "./origin.ts";

const MAX_URL_BYTES = 8 * 1024;
export const MAX_BODY_BYTES = 256 * 1024;
/** The limit of batch operations. */
export const MAX_BATCH_BODY_BYTES = 1024 * 1024;

/** Throws 414 for a URL that is too long, and 400 for an invalid host. It is ASCII, so characters are bytes. */
export function checkUrl(request: Pick<Request, "url" | "headers">): void {
  if (request.url.length > MAX_URL_BYTES) {
    throw new HttpError(414, 414, `The URL exceeds ${MAX_URL_BYTES} bytes.`);
  }
  checkHost(request);
}
