/**
 * The list of the client's methods, from the sources of its areas. A test compares it with the
 * methods of a client.
 */

import { readdirSync, readFileSync } from "node:fs";
import { asDocstring } from "../client-methods.ts";
import { apiDocument, endpointsOf } from "../openapi-types.ts";
import { GENERATED, prose, table } from "./markdown.ts";

interface ClientMethod {
  /** Such as "topics.create". */
  readonly name: string;
  readonly parameters: readonly string[];
  /** The first sentence of its docstring, or else the summary of its operation. */
  readonly summary: string;
  readonly operationId: string | undefined;
}

const CLIENT = new URL("../../client/", import.meta.url);
const CLASS = /^export class (\w+?)(?:Endpoints|Area|Client) extends .*?^}$/gms;
/** A public method of a formatted class: its docstring, its name, its parameters and the rest. */
const METHOD =
  /^(?: {2}\/\*\*((?:(?!\*\/).)*)\*\/\n)? {2}(?:override )?(?:async )?\*?(?!constructor)(\w+)(?:<[^(]*>)?\((.*?)\): (.*?)^ {2}}$/gms;

/** In the order of their names. A hand-written method replaces a generated one. */
export function clientMethods(): ClientMethod[] {
  const written = readdirSync(new URL("areas", CLIENT)).map((name) => `areas/${name}`);
  const files = new Set(["areas/generated.ts", ...written, "quorate-client.ts"]);
  const source = [...files].map((file) => readFileSync(new URL(file, CLIENT), "utf8")).join("\n");
  const endpoints = endpointsOf(apiDocument());
  const methods = new Map<string, ClientMethod>();
  for (const [text, type = ""] of source.matchAll(CLASS)) {
    const area = type === "Quorate" ? "" : `${type.charAt(0).toLowerCase()}${type.slice(1)}.`;
    for (const [, docstring = "", method, signature = "", body = ""] of text.matchAll(METHOD)) {
      const endpoint = endpoints.find(({ operationId }) => body.includes(`"${operationId}"`));
      const [sentence] =
        /^.*?\.(?= |$)/.exec(docstring.replaceAll(/\s*\n *\*? */g, " ").trim()) ?? [];
      const summary = sentence ?? (endpoint === undefined ? "" : asDocstring(endpoint.summary));
      const name = area + method;
      methods.set(name, {
        name,
        parameters: parameterNames(signature),
        summary,
        operationId: endpoint?.operationId,
      });
    }
  }
  return [...methods.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** A destructured parameter gets the name of its type. */
function parameterNames(signature: string): string[] {
  let flat = signature.replaceAll(/\/\*\*.*?\*\//gs, "").replaceAll("=>", "");
  const innermost = /[<{([][^<>{}()[\]]*[>})\]]/g;
  while (flat.search(innermost) >= 0) flat = flat.replaceAll(innermost, "");
  return [...flat.matchAll(/(\w*)\??:\s(\w*)([^,]*)/g)].map(([, name, type = "", rest = ""]) => {
    const ofType = type.endsWith("Options")
      ? "options"
      : type.charAt(0).toLowerCase() + type.slice(1);
    return `${name || ofType}${rest.includes("=") ? "?" : ""}`;
  });
}

function methodTable(methods: readonly ClientMethod[]): string {
  const rows = methods.map(({ name, parameters, summary, operationId }) => [
    `\`${name}(${parameters.join(", ")})\``,
    prose(summary),
    operationId === undefined ? "" : `\`${operationId}\``,
  ]);
  return table(["method", "purpose", "operation"], rows);
}

export function clientMethodsPage(): string {
  const byArea = Map.groupBy(clientMethods(), ({ name }) => `client.${name}`.replace(/\.\w+$/, ""));
  const sections = [...byArea]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([area, methods]) => `## \`${area}\`\n\n${methodTable(methods)}`);
  return `# Client methods

${GENERATED}

This page lists the methods of \`QuorateClient\`, grouped by resource. [Client library](client.md) explains their arguments, results and retries.
Open \`/docs\` on your gateway for each operation's fields, errors and example.

${sections.join("\n\n")}
`;
}
