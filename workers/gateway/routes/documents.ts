/** The route of the OpenAPI document. The console shows it at `/docs`. */

import * as v from "valibot";
import { openApiDocument } from "../docs/openapi.ts";
import { PublicFile } from "../routing/public-file.ts";
import { type Route, route } from "../routing/route.ts";

/**
 * Returns the OpenAPI document and the route that serves it. It describes `others` and that route.
 */
export function documentOf(others: readonly Route[]): { document: PublicFile; route: Route } {
  const document = new PublicFile(() => JSON.stringify(openApiDocument([...others, openapi])), {
    "Content-Type": "application/json",
  });
  const openapi: Route = route({
    method: "GET",
    path: "/openapi.json",
    operationId: "getOpenApi",
    client: "gateway.openApi",
    tag: "Documentation",
    summary: "Get the OpenAPI document",
    responses: { 200: { description: "The document.", schema: v.looseObject({}) } },
    permission: null,
    handle: ({ context }) => document.respond(context),
  });
  return { document, route: openapi };
}
