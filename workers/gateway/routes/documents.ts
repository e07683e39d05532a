/** The route of the OpenAPI document. The console shows it at `/docs`. */

import * as v from "valibot";
import { openApiDocument } from "../docs/openapi.ts";
import { type Route, route } from "../routing/route.ts";

/** Returns the routes that document `others` and themselves. */
export function documentRoutes(others: readonly Route[]): readonly Route[] {
  /** Created on the first request, because most isolates never get one. */
  let document: object | null = null;
  const openapi = route({
    method: "GET",
    path: "/openapi.json",
    operationId: "getOpenApi",
    tag: "Documentation",
    summary: "Get the OpenAPI document",
    responses: { 200: { description: "The document.", schema: v.looseObject({}) } },
    permission: null,
    async handle(call) {
      document ??= openApiDocument([...others, openapi]);
      return call.ok(document);
    },
  });
  return [openapi];
}
