/**
 * The list of the client's methods, from the sources of its areas. A test compares it with the
 * methods of a client.
 */

import { readdirSync, readFileSync } from "node:fs";
import { asDocstring } from "../client-methods.ts";
import { apiDocument, endpointsOf } from "../openapi-types.ts";

interface ClientMethod {
  /** Such as "topics.create". */
  readonly name: string;
  /** The first sentence of its docstring, or else the summary of its operation. */
  readonly summary: string;
  readonly operationId: string | undefined;
}

const CLIENT = new URL("../../client/", import.meta.url);
const CLASS = /^export class (\w+?)(?:Endpoints|Area|Client) extends .*?^}$/gms;
/** A public method of a formatted class: its docstring, its name, and all after its parameters. */
const METHOD =
  /^(?: {2}\/\*\*((?:(?!\*\/).)*)\*\/\n)? {2}(?:override )?(?:async )?\*?(?!constructor)(\w+)(?:<[^(]*>)?\(.*?\): (.*?)^ {2}}$/gms;

/** In the order of their names. A hand-written method replaces a generated one. */
export function clientMethods(): ClientMethod[] {
  const written = readdirSync(new URL("areas", CLIENT)).map((name) => `areas/${name}`);
  const files = new Set(["areas/generated.ts", ...written, "quorate-client.ts"]);
  const source = [...files].map((file) => readFileSync(new URL(file, CLIENT), "utf8")).join("\n");
  const endpoints = endpointsOf(apiDocument());
  const methods = new Map<string, ClientMethod>();
  for (const [text, type = ""] of source.matchAll(CLASS)) {
    const area = type === "Quorate" ? "" : `${type.charAt(0).toLowerCase()}${type.slice(1)}.`;
    for (const [, docstring = "", method, body = ""] of text.matchAll(METHOD)) {
      const endpoint = endpoints.find(({ operationId }) => body.includes(`"${operationId}"`));
      const [sentence] =
        /^.*?\.(?= |$)/.exec(docstring.replaceAll(/\s*\n *\*? */g, " ").trim()) ?? [];
      const summary = sentence ?? (endpoint === undefined ? "" : asDocstring(endpoint.summary));
      const name = area + method;
      methods.set(name, { name, summary, operationId: endpoint?.operationId });
    }
  }
  return [...methods.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
