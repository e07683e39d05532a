/** The reference of the HTTP API, from its OpenAPI document. It needs no access token. */

import { useEffect, useRef } from "preact/hooks";
import { clusterParameter } from "../../client/http/cluster-path.ts";
import { Command, curlAt, Setup } from "../parts/commands.tsx";
import { Refusal, Search } from "../parts/fields.tsx";
import { Empty, Heading, Section } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Prose } from "../parts/prose.tsx";
import { baseUrl, deploymentUrl, here, param, ROOT_PATH } from "../state/location.ts";
import { type Read, useQuery } from "../state/query.ts";
import { api, clusterId, newestOffset, phase } from "../state/session.ts";
import {
  dereferenced,
  exampleOf,
  exampleTextOf,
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
  const opened = param("operation");
  // The browser has looked for the fragment before the sections existed.
  useEffect(() => document.getElementById(location.hash.slice(1))?.scrollIntoView(), []);
  const all = operationsOf(reference);
  const matching = all.filter(({ method, path, summary, operationId, tags, parameters }) => {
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
  });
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
        <p>
          <Prose text={reference.info.description} />
        </p>
        <p class="muted">
          In the paths below, … stands for <code>{CLUSTER_PATH}</code>. The topics and brokers in
          the commands are those of the demo, so replace them with your own.
        </p>
        {opened !== undefined && !all.some(({ operationId }) => operationId === opened) && (
          <Refusal reason={`There is no operation named "${opened}".`} />
        )}
        {tags.map(({ name, description }) => (
          <div key={name} id={encodeURIComponent(name)}>
            <Section title={name} aside={<Prose text={description} />}>
              {byTag.get(name)?.map((operation) => {
                const { operationId: id, method, path, summary } = operation;
                const isOpen = opened === id;
                return (
                  <article key={id} id={id}>
                    <a
                      class="operation"
                      href={here({ operation: isOpen ? undefined : id })}
                      aria-expanded={isOpen}
                    >
                      <span class={`tag ${method.toLowerCase()}`}>{method}</span>
                      <span>
                        <Prose text={summary} />
                      </span>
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
  if (permission === "bootstrap-token") return "the bootstrap token";
  return permission === "token"
    ? "any valid access token"
    : `${permission.operation} on the ${permission.resourceType.toLowerCase()}`;
}

/** A controller of this cluster, and preferably not its leader. Undefined if we cannot ask. */
async function loadControllerId(read: Read): Promise<number | undefined> {
  if (phase.peek() !== "ready") return undefined;
  const { data } = (await api().quorum.listMembers(read).first()).value;
  return (data.find(({ state }) => state?.role === "follower") ?? data[0])?.controller_id;
}

function Details({ operation }: { operation: Operation }) {
  const { method, description, parameters, responses } = operation;
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (document.activeElement?.tagName !== "INPUT")
      element.current?.parentElement?.scrollIntoView({ block: "nearest" });
  }, []);
  const offset = newestOffset.peek() < 0 ? undefined : newestOffset.peek();
  const controller = useQuery([phase.value], loadControllerId, {
    reloadOn: "never",
    isAlwaysLive: true,
  });
  const isForDeployment = operation["x-required-right"] === "bootstrap-token";
  // A restore needs the bootstrap token too, but fills the cluster that its URL names.
  const url = isForDeployment && !operation.path.includes("/restores/") ? deploymentUrl : baseUrl;
  const example = exampleOf(operation, {
    controller_id: controller.value,
    cluster_id: clusterId.value === null ? undefined : clusterParameter(clusterId.value),
    from: offset,
    to: offset,
  });
  const body = schemaOf(operation.requestBody);
  const permissions = [operation["x-required-right"], operation["x-also-required-right"]].filter(
    (one) => one !== undefined,
  );
  return (
    <div class="details" ref={element} aria-busy={controller.isLoading}>
      {description && (
        <p>
          <Prose text={description} />
        </p>
      )}
      <p class="muted">Permission: {permissions.map(permissionText).join(" and ")}.</p>
      <Setup isCurl isForDeployment={isForDeployment} />
      <Command
        label={
          example.placeholders.length > 0
            ? `Replace ${new Intl.ListFormat("en-GB").format(example.placeholders)}, and run`
            : "Run"
        }
        text={curlAt(method, url + example.path, example.json, isForDeployment)}
      />
      {operation["x-codeSamples"]?.map(({ source }) => (
        <p key={source} class="command-label">
          With the TypeScript client: <code>{source}</code>
        </p>
      ))}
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
        <Outcome key={status} status={status} response={response} />
      ))}
    </div>
  );
}

function Outcome({
  status,
  response,
}: {
  status: string;
  response: Operation["responses"][string];
}) {
  const example = exampleTextOf(response);
  // The description of an error is a Markdown list of its error codes.
  const text = response.description?.replaceAll(/^- (\d+):/gm, (_, code) =>
    code === status ? "" : `Error code ${code}:`,
  );
  return (
    <details open={example !== undefined}>
      <summary>
        <b>{status}</b> <Lines text={text ?? ""} isProse />
      </summary>
      <p class="note">{Object.keys(response.content ?? {})[0] ?? "No body"}</p>
      {example && (
        <pre class="example">
          <Lines text={example} />
        </pre>
      )}
      <Fields schema={schemaOf(response) ?? {}} />
    </details>
  );
}

/**
 * Renders line breaks as `<br>`. Otherwise `hidden-characters.ts` would show them as "<U+000A>".
 */
function Lines({ text, isProse = false }: { text: string; isProse?: boolean }) {
  return (
    <>
      {text
        .trimEnd()
        .split("\n")
        .flatMap((line, index) => [
          index > 0 && <br key={index} />,
          isProse ? <Prose key={`text-${index}`} text={line} /> : line,
        ])}
    </>
  );
}
