/**
 * Sends a whole list to a client that asks for no page. Confluent's clients cannot ask for one, and
 * do not follow `metadata.next`. The handler of the route runs once for each page, so the list
 * needs no more memory or work at a time than a page.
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
 * Most lists are small, and must not wait behind large responses. The latest response of the route
 * predicts the size.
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
 * All pages reflect the offset of the first one. An error of the first page is thrown. A later one
 * breaks the response off, which leaves invalid JSON, so that no client takes a part of the list
 * for the whole.
 */
async function completeList(
  context: GatewayContext,
  route: Route,
  respond: PageResponder,
): Promise<Response> {
  let next: string | null = null;
  let hasItems = false;
  // A page is rewritten again if it has to wait for memory, so the result depends only on the
  // arguments.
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
