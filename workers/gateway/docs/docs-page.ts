/** Renders the API documentation from the route table: plain HTML without scripts or external resources. */

import { html, raw } from "hono/html";
import type * as v from "valibot";
import { type Route, type RoutePermission, TAGS } from "../routing/route.ts";
import { errorsOf, jsonSchema } from "./openapi.ts";
import { contentSecurityPolicy, STYLE } from "./page-style.ts";

function permissionText(permission: RoutePermission | "token" | null): string {
  if (permission === null) return "none; the operation is public.";
  if (permission === "token") return "none; any valid access token.";
  const { operation, resourceType, resource } = permission;
  if (resource === "cluster") return `${operation} on the cluster.`;
  if (resource === "each") return `${operation} on each ${resourceType}.`;
  return `${operation} on the ${resourceType} that the ${resource.in}'s ${resource.name} names.`;
}

function parameterRows(place: string, entries: v.ObjectEntries) {
  return Object.entries(entries).map(([name, schema]) => {
    const { description = "", ...rest } = jsonSchema(schema as v.GenericSchema);
    return html`<tr><td><code>${name}</code></td><td>${place}</td><td><code>${JSON.stringify(rest)}</code></td><td>${String(description)}</td></tr>`;
  });
}

function headerRows(headers: Readonly<Record<string, string>>) {
  return Object.entries(headers).map(
    ([name, description]) =>
      html`<tr><td><code>${name}</code></td><td>header</td><td></td><td>${description}</td></tr>`,
  );
}

function article(route: Route) {
  const { method, path, operationId, summary, description = "", params, query, body } = route;
  const rows = [
    ...parameterRows("path", params),
    ...parameterRows("query", query),
    ...headerRows(route.headers ?? {}),
  ];
  const responses = Object.entries(route.responses).map(
    ([status, response]) =>
      html`<tr><td>${status}</td><td>${response.description}</td><td>${response.mediaType ?? (response.schema === null ? "" : "application/json")}</td></tr>`,
  );
  return html`<article id="${operationId}">
<h3>${method} ${path}</h3>
<p>${summary}. ${description}</p>
<p>Required permission: ${permissionText(route.permission)}${route.secondPermission === undefined ? "" : ` And ${permissionText(route.secondPermission)}`}</p>
${rows.length === 0 ? "" : html`<table><tr><th>Parameter</th><th>in</th><th>schema</th><th></th></tr>${rows}</table>`}
${body === null ? "" : html`<p>Body:</p><pre>${JSON.stringify(jsonSchema(body), null, 2)}</pre>`}
<table><tr><th>Response</th><th></th><th></th></tr>${responses}</table>
<p>Errors: ${errorsOf(route).join(", ")}</p>
</article>`;
}

/** Returns the page and its content security policy. */
export async function docsPage(
  routes: readonly Route[],
): Promise<{ readonly page: string; readonly policy: string }> {
  const sections = Object.entries(TAGS).map(([tag, about]) => {
    const articles = routes.filter((route) => route.tag === tag).map(article);
    return html`<section><h2 id="${tag}">${tag}</h2><p>${about}</p>${articles}</section>`;
  });
  const links = Object.keys(TAGS).map((tag) => html`<a href="#${tag}">${tag}</a>`);
  const page = await html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Quorate HTTP metadata API</title>
<style>${raw(STYLE)}</style></head><body><h1>Quorate HTTP metadata API</h1>
<p>OpenAPI document: <a href="/openapi.json">/openapi.json</a>.</p>
<nav>${links}</nav>${sections}</body></html>`;
  return { page: String(page), policy: await contentSecurityPolicy() };
}
