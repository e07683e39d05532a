/** Routes that serve the API documentation: the OpenAPI document and a web page. */

import * as v from "valibot";
import { docsPage } from "../docs/docs-page.ts";
import { openApiDocument } from "../docs/openapi.ts";
import { responseBody } from "../routing/gateway-context.ts";
import { type Route, route } from "../routing/route.ts";

/** Returns the routes that document `others` and themselves. */
export function documentRoutes(others: readonly Route[]): readonly Route[] {
  /** Created on the first request, because most isolates never get one. */
  let document: object | null = null;
  let shown: ReturnType<typeof docsPage> | null = null;
  const openapi = route({
    method: "GET",
    path: "/openapi.json",
    operationId: "getOpenApi",
    tag: "Documentation",
    summary: "Get the OpenAPI document",
    responses: { 200: { description: "The document.", schema: v.looseObject({}) } },
    permission: null,
    async handle(call) {
      document ??= openApiDocument([...others, openapi, docs]);
      return call.ok(document);
    },
  });
  const docs = route({
    method: "GET",
    path: "/docs",
    operationId: "getDocs",
    tag: "Documentation",
    summary: "Get the API documentation as a web page",
    responses: { 200: { description: "The page.", schema: v.string(), mediaType: "text/html" } },
    permission: null,
    async handle({ context }) {
      shown ??= docsPage([...others, openapi, docs]);
      const { page, policy } = await shown;
      return context.body(responseBody(context, page), 200, {
        "Content-Type": "text/html; charset=UTF-8",
        "Content-Security-Policy": policy,
      });
    },
  });
  return [openapi, docs];
}
