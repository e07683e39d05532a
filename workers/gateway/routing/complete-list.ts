/**
 * Sends a whole list to a client that does not ask for a page. Confluent's clients need this,
 * because they neither request pages nor follow `metadata.next`. We run the route's handler once
 * per page, and join the pages into one streamed JSON document. A long list therefore takes no more
 * memory at a time than a single page.
 */

import { CHUNK_BYTES, respondWithinMemory, SMALL_RESPONSE_BYTES, withRetries } from "./bodies.ts";
import type { GatewayContext } from "./gateway-context.ts";
import type { Route } from "./route.ts";

/**
 * Runs the handler for one page. `rewrite` turns the JSON of the page into the body of the
 * response.
 */
type PageResponder = (
  page: { readonly page_token?: string | undefined },
  rewrite?: (json: string) => string,
) => Promise<Response>;

/** The fields of a page before its items. */
interface PageHead {
  readonly kind: string;
  readonly metadata: { readonly next: string | null };
}

const ITEMS_START = ',"data":[';
const ITEMS_END = "]}";

/** Responds with the page that the request names, or else with the complete list. */
export function respondWithList(
  context: GatewayContext,
  route: Route,
  respond: PageResponder,
): Promise<Response> {
  const isAbsent = (name: string) => context.req.query(name) === undefined;
  return isAbsent("page_size") && isAbsent("page_token")
    ? completeList(context, route, respond)
    : firstPage(context, route, () => respond({}));
}

/**
 * Reads a page, and waits for memory first only if it is likely to be large, going by the route's
 * previous response. Most lists are small, and should not queue behind large responses.
 */
async function firstPage(
  context: GatewayContext,
  { operationId }: Route,
  respond: () => Promise<Response>,
): Promise<Response> {
  const { pageBytes } = context.get("transfers");
  const sizeBytes = pageBytes.get(operationId) ?? CHUNK_BYTES;
  const admission = sizeBytes > SMALL_RESPONSE_BYTES ? { sizeBytes } : null;
  const response = await respondWithinMemory(context, respond, admission);
  pageBytes.set(operationId, context.get("bodyBytes") ?? 0);
  return response;
}

/**
 * Streams all pages, read at the offset of the first. An error on the first page is thrown. A later
 * error cuts the response off, which leaves invalid JSON, so no client can mistake it for the whole
 * list.
 */
async function completeList(
  context: GatewayContext,
  route: Route,
  respond: PageResponder,
): Promise<Response> {
  let next: string | null = null;
  let hasItems = false;
  // Turns a page's JSON into its fragment of the whole document. A page that has to wait for memory
  // is rewritten twice, so `hadItems` is passed in rather than read from `hasItems`.
  const respondWith = (pageToken: string | undefined, hadItems: boolean): Promise<Response> =>
    respond({ page_token: pageToken }, (json) => {
      const headEnd = json.indexOf(ITEMS_START);
      const { kind, ...rest } = JSON.parse(`${json.slice(0, headEnd)}}`) as PageHead;
      next = rest.metadata.next;
      if (pageToken === undefined && next === null) return json;
      const data = json.slice(headEnd + ITEMS_START.length, -ITEMS_END.length);
      hasItems = hadItems || data.length > 0;
      const start = pageToken === undefined ? `{"kind":"${kind}","data":[` : "";
      const comma = hadItems && data.length > 0 ? "," : "";
      const end = next === null ? `],${JSON.stringify(rest).slice(1)}` : "";
      return start + comma + data + end;
    });
  const first = await firstPage(context, route, () => respondWith(undefined, false));
  if (next === null) return first;
  const request = context.get("request");
  if (request.asOf !== null) request.pinReadOffset();
  async function* pieces(): AsyncGenerator<Uint8Array> {
    yield* first.body ?? [];
    while (next !== null) {
      const pageToken = new URL(next).searchParams.get("page_token") ?? "";
      const hadItems = hasItems;
      yield* (await laterPage(context, () => respondWith(pageToken, hadItems))).body ?? [];
    }
  }
  return new Response(streamOf(pieces()), first);
}

/** Takes a piece only when the client has read the previous one. */
function streamOf(pieces: AsyncGenerator<Uint8Array>): ReadableStream<Uint8Array> {
  const source: UnderlyingSource<Uint8Array> = {
    async pull(controller) {
      const { done, value } = await pieces.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: async () => {
      await pieces.return(null);
    },
  };
  return new ReadableStream(source, { highWaterMark: 0 });
}

function laterPage(context: GatewayContext, respond: () => Promise<Response>): Promise<Response> {
  const sizeBytes = Math.max(context.get("bodyBytes") ?? 0, CHUNK_BYTES);
  return withRetries(context, () =>
    respondWithinMemory(context, respond, { sizeBytes, hasBegun: true }),
  );
}
