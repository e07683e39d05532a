/** Reads the gateway's OpenAPI document, and derives example requests from it. */

export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
}

interface Body {
  readonly description?: string;
  readonly content?: Readonly<Record<string, Media>>;
}

interface Media {
  readonly schema: Schema;
  /** The schema of each line or event of a stream. */
  readonly "x-item-schema"?: Schema;
  readonly example?: unknown;
}

type Permission =
  | { readonly operation: string; readonly resourceType: string }
  | "token"
  | "bootstrap-token"
  | null;

export interface Operation {
  readonly method: string;
  readonly path: string;
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly {
    readonly name: string;
    readonly in: string;
    readonly required: boolean;
    readonly description?: string;
    readonly schema: Schema;
  }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
  readonly "x-codeSamples"?: readonly { readonly source: string }[];
  readonly "x-required-right": Permission;
  readonly "x-also-required-right"?: Permission;
}

export interface Reference {
  readonly info: { readonly description: string };
  readonly tags: readonly { readonly name: string; readonly description: string }[];
  readonly paths: Readonly<
    Record<string, Readonly<Record<string, Omit<Operation, "method" | "path">>>>
  >;
}

/** Resolves every `$ref` in place, by copying its target's members into the referring object. */
export function dereferenced(document: object): Reference {
  const visit = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    for (const child of Object.values(value)) visit(child);
    const names = (value as Schema).$ref?.split("/").slice(1);
    if (names === undefined) return;
    Object.assign(value, {
      ...names.reduce((parent: object, name) => Reflect.get(parent, name), document),
      ...value,
    });
  };
  visit(document);
  return document as Reference;
}

export function operationsOf({ paths }: Reference): Operation[] {
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      ...operation,
      path,
      method: method.toUpperCase(),
    })),
  );
}

export function schemaOf(body: Body | undefined): Schema | undefined {
  const [media] = Object.values(body?.content ?? {});
  return media?.["x-item-schema"] ?? media?.schema;
}

/** The example of a response as text; undefined without one. */
export function exampleTextOf({ content = {} }: Body): string | undefined {
  const example = Object.values(content)[0]?.example;
  return typeof example === "string" ? example : JSON.stringify(example, null, 2);
}

/**
 * Example values that fit the demo cluster, by field or parameter name. Epochs, offsets and
 * generated IDs differ in every cluster, so they become placeholders.
 */
const VALUES: Readonly<Record<string, unknown>> = {
  topic_name: "orders",
  resource_name: "orders",
  broker_id: 11,
  broker_ids: [13],
  rack: "zone-a",
  rate_bytes_per_second: 104_857_600,
  controllers: [{ id: 1, host: "127.0.0.1", port: 9093 }],
  partition_id: 0,
  replicas: [11, 12, 13],
  partitions_count: 12,
  principal: "User:alice",
  user_name: "alice",
  host: "*",
  operation: "READ",
  permission: "ALLOW",
  value: "60000",
  feature_name: "metadata.version",
  level: 25,
  period_ms: 3_600_000,
};

/** An example config for each kind of resource. The key is matched against the request path. */
const CONFIG_NAMES = {
  topics: "retention.ms",
  broker: "log.segment.delete.delay.ms",
  groups: "consumer.session.timeout.ms",
  "client-metrics": "interval.ms",
};

/** Their controller must not be a voter, so none that the console knows would do. */
const FOR_OTHER_CONTROLLER = ["addVoter", "unregisterController"];
/** Marks the placeholder for a number, which has no quotes in JSON. */
const NUMBER = "#";

/** Bodies that need more than their required fields to be useful. */
const BODIES: Readonly<Record<string, object>> = {
  createCluster: { first_port: 9093 },
  createTopic: { topic_name: "my-topic", partitions_count: 3 },
  createAccessToken: { principal: "User:alice", description: "console" },
  registerBroker: {
    broker_id: 21,
    listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }],
  },
  startOperation: { goal: "rebalance", validate_only: true },
  setPolicy: { pattern_type: "PREFIXED", pattern: "", action: "warn", partitions: { max: 100 } },
  setScramCredential: { password: "replace-this-password" },
  alterClientQuotas: {
    entity: { user: "alice" },
    quotas: [{ name: "producer_byte_rate", value: 1_048_576 }],
  },
};

/**
 * Builds an example request with all required parameters and fields. `known` supplies real values
 * from this cluster, such as its ID. `placeholders` are the words that the user must replace.
 */
export function exampleOf(
  operation: Operation,
  known: Readonly<Record<string, unknown>>,
): { path: string; json: string | undefined; placeholders: string[] } {
  const config = Object.entries(CONFIG_NAMES).find(([part]) => operation.path.includes(part))?.[1];
  const values: Record<string, unknown> = { ...VALUES, name: config, ...known };
  if (FOR_OTHER_CONTROLLER.includes(operation.operationId)) values.controller_id = undefined;
  const query = new URLSearchParams();
  const placeholders: string[] = [];
  let { path } = operation;
  for (const { name, schema, required, in: place } of operation.parameters) {
    if (!required && name !== "resource_name" && name !== "rack") continue;
    const text = String(exampleValue(name, schema, values, placeholders)).replace(NUMBER, "");
    if (place === "path") path = path.replace(`{${name}}`, encodeURIComponent(text));
    else query.set(name, text);
  }
  const schema = schemaOf(operation.requestBody);
  const body =
    BODIES[operation.operationId] ?? (schema && exampleValue("", schema, values, placeholders));
  return {
    path: query.size === 0 ? path : `${path}?${query}`,
    json: JSON.stringify(body)?.replaceAll(new RegExp(`"${NUMBER}(\\w+)"`, "g"), "$1"),
    placeholders: [...new Set(placeholders)],
  };
}

function exampleValue(
  name: string,
  schema: Schema,
  values: Readonly<Record<string, unknown>>,
  placeholders: string[],
): unknown {
  const { properties, required = [], items, anyOf: [variant] = [] } = schema;
  if (values[name] !== undefined) return values[name];
  if (variant !== undefined) return exampleValue(name, variant, values, placeholders);
  if (items !== undefined) return [exampleValue(name, items, values, placeholders)];
  if (schema.enum !== undefined) return schema.enum[0];
  if (properties === undefined) {
    placeholders.push(name.toUpperCase());
    return (schema.type === "integer" ? NUMBER : "") + name.toUpperCase();
  }
  const fields = Object.entries(properties).filter(
    ([field]) => required.includes(field) || field === "value",
  );
  return Object.fromEntries(
    fields.map(([field, child]) => [field, exampleValue(field, child, values, placeholders)]),
  );
}
