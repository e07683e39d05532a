/** The route of the OpenAPI document. The console shows it at `/docs`. */

import * as v from "valibot";
import { openApiDocument } from "../docs/openapi.ts";
import { PublicFile } from "../routing/public-file.ts";
import { type Route, route } from "../routing/route.ts";

/** Returns the routes that document `others` and themselves. */
export function documentRoutes(others: readonly Route[]): readonly Route[] {
  const document = new PublicFile(() => JSON.stringify(openApiDocument([...others, openapi])), {
    "Content-Type": "application/json",
  });
  const openapi: Route = route({
    method: "GET",
    path: "/openapi.json",
    operationId: "getOpenApi",
    tag: "Documentation",
    summary: "Get the OpenAPI document",
    responses: { 200: { description: "The document.", schema: v.looseObject({}) } },
    permission: null,
    handle: ({ context }) => document.respond(context),
  });
  return [openapi];
}
