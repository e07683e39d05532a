/** The route of the OpenAPI document. The console shows it at `/docs`. */

import * as v from "valibot";
import { openApiDocument } from "../docs/openapi.ts";
import { acceptsGzip } from "../http/accepts-gzip.ts";
import { responseBody } from "../routing/gateway-context.ts";
import { type Route, route } from "../routing/route.ts";

/** Returns the routes that document `others` and themselves. */
export function documentRoutes(others: readonly Route[]): readonly Route[] {
  /** Created on the first request, because most isolates never get one. */
  let document: Uint8Array<ArrayBuffer> | null = null;
  /** A public response is sent in small pieces, and each one waits for a turn of a busy process. */
  let compressed: Uint8Array<ArrayBuffer> | null = null;
  const openapi: Route = route({
    method: "GET",
    path: "/openapi.json",
    operationId: "getOpenApi",
    tag: "Documentation",
    summary: "Get the OpenAPI document",
    responses: { 200: { description: "The document.", schema: v.looseObject({}) } },
    errors: [429],
    permission: null,
    async handle({ context }) {
      document ??= new Uint8Array(
        new TextEncoder().encode(JSON.stringify(openApiDocument([...others, openapi]))),
      );
      if (acceptsGzip(context.req.raw)) {
        compressed ??= await gzip(document);
        const headers = { "Content-Type": "application/json", "Content-Encoding": "gzip" };
        const init = { headers, encodeBody: "manual" } as const;
        return new Response(responseBody(context, compressed), init);
      }
      return context.body(responseBody(context, document), 200, {
        "Content-Type": "application/json",
      });
    },
  });
  return [openapi];
}

async function gzip(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([bytes]).stream().pipeThrough(new CompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
