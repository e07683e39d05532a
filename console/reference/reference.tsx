/** The reference of the HTTP API, from its OpenAPI document. It needs no access token. */

import { useEffect, useRef } from "preact/hooks";
import { clusterParameter } from "../../client/http/cluster-path.ts";
import { Command, curlAt } from "../parts/commands.tsx";
import { Empty, Heading, Search, Section } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { here, param, ROOT_PATH } from "../state/location.ts";
import { useQuery } from "../state/query.ts";
import { api, clusterId, newestOffset } from "../state/session.ts";
import {
  dereferenced,
  exampleOf,
  type Operation,
  operationsOf,
  type Reference,
  schemaOf,
} from "./openapi.ts";
import { Field, Fields } from "./schema-fields.tsx";

const CLUSTER_PATH = "/kafka/v3/clusters/{cluster_id}";

let loadedReference: Reference | undefined;

export function ReferenceScreen() {
  const query = useQuery(
    [],
    async (read) => {
      loadedReference ??= dereferenced((await api().gateway.openApi(read)).value);
      return loadedReference;
    },
    { reloadOn: "never", isAlwaysLive: true },
  );
  return (
    <>
      <Heading title="HTTP API" about="Every operation, with a command for this cluster.">
        <Search name="q" label="Search operations" />
        <a class="button" href={`${ROOT_PATH}/openapi.json`} target="_blank" rel="noopener">
          OpenAPI
        </a>
      </Heading>
      <Loaded query={query}>{(reference) => <Operations reference={reference} />}</Loaded>
    </>
  );
}

function Operations({ reference }: { reference: Reference }) {
  const words = (param("q") ?? "").toLowerCase().split(/\s+/);
  const matching = operationsOf(reference).filter(
    ({ method, path, summary, operationId, tags, parameters }) => {
      const text = [
        method,
        path,
        summary,
        operationId,
        ...tags,
        ...parameters.map(({ name }) => name),
      ]
        .join(" ")
        .toLowerCase();
      return words.every((word) => text.includes(word));
    },
  );
  if (matching.length === 0)
    return (
      <Empty title={`No operation matches "${param("q")}".`}>
        <p>The search covers methods, paths, summaries and parameter names.</p>
      </Empty>
    );
  const byTag = Map.groupBy(matching, ({ tags }) => tags[0]);
  const tags = reference.tags.filter(({ name }) => byTag.has(name));
  return (
    <div class="reference">
      <nav aria-label="Resources">
        {tags.map(({ name }) => (
          <a key={name} href={`#${encodeURIComponent(name)}`}>
            {name}
          </a>
        ))}
      </nav>
      <div>
        <p>{reference.info.description}</p>
        <p class="muted">
          In the paths below, … stands for <code>{CLUSTER_PATH}</code>.
        </p>
        {tags.map(({ name, description }) => (
          <div key={name} id={encodeURIComponent(name)}>
            <Section title={name} aside={description}>
              {byTag.get(name)?.map((operation) => {
                const { operationId: id, method, path, summary } = operation;
                const isOpen = param("operation") === id;
                return (
                  <article key={id} id={id}>
                    <a
                      class="operation"
                      href={here({ operation: isOpen ? undefined : id })}
                      aria-expanded={isOpen}
                    >
                      <span class={`tag ${method.toLowerCase()}`}>{method}</span>
                      <span>{summary}</span>
                      <code>{path.replace(`${CLUSTER_PATH}/`, "…/")}</code>
                    </a>
                    {isOpen && <Details operation={operation} />}
                  </article>
                );
              })}
            </Section>
          </div>
        ))}
      </div>
    </div>
  );
}

function permissionText(permission: Operation["x-required-right"]): string {
  if (permission === null) return "none, the operation is public";
  return permission === "token"
    ? "any valid access token"
    : `${permission.operation} on the ${permission.resourceType.toLowerCase()}`;
}

function Details({ operation }: { operation: Operation }) {
  const { method, description, parameters, responses } = operation;
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (document.activeElement?.tagName !== "INPUT")
      element.current?.parentElement?.scrollIntoView({ block: "nearest" });
  }, []);
  const offset = Math.max(0, newestOffset.peek());
  const example = exampleOf(operation, {
    cluster_id: clusterId.value === null ? undefined : clusterParameter(clusterId.value),
    from: offset,
    to: offset,
  });
  const body = schemaOf(operation.requestBody);
  const permissions = [operation["x-required-right"], operation["x-also-required-right"]].filter(
    (one) => one !== undefined,
  );
  return (
    <div class="details" ref={element}>
      {description && <p>{description}</p>}
      <p class="muted">Permission: {permissions.map(permissionText).join(" and ")}.</p>
      <Command text={curlAt(method, example.path, example.body)} />
      {body && (
        <>
          <h3>Body</h3>
          <Fields schema={body} />
        </>
      )}
      {parameters.length > 0 && (
        <>
          <h3>Parameters</h3>
          <ul class="fields">
            {parameters.map((one) => (
              <Field
                key={one.name}
                name={one.name}
                schema={{ ...one.schema, description: one.description ?? "" }}
                notes={[one.in, !one.required && "optional"]}
              />
            ))}
          </ul>
        </>
      )}
      <h3>Responses</h3>
      {Object.entries(responses).map(([status, response]) => (
        <details key={status}>
          <summary>
            <b>{status}</b> {response.description}
          </summary>
          <p class="note">{Object.keys(response.content ?? {})[0] ?? "No body"}</p>
          <Fields schema={schemaOf(response) ?? {}} />
        </details>
      ))}
    </div>
  );
}
