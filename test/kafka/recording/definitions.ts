/** What a release defines in its classes and resources: schemas, errors, levels and configs. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Release } from "../../harness/kafka/releases.ts";
import { KAFKA_FIXTURES } from "../../support/kafka-fixtures.ts";
import { runProgram } from "./run-program.ts";

/** A field in one of Kafka's JSON schemas. */
interface KafkaField {
  readonly name: string;
  readonly type: string;
  readonly versions?: string;
  readonly nullableVersions?: string;
  readonly tag?: number | string;
  readonly taggedVersions?: string;
  readonly default?: unknown;
  readonly ignorable?: boolean | string;
  readonly flexibleVersions?: string;
  readonly fields?: readonly KafkaField[];
}

interface KafkaSchema {
  readonly name: string;
  readonly type: string;
  readonly apiKey?: number;
  readonly validVersions: string;
  readonly flexibleVersions: string;
  readonly fields?: readonly KafkaField[];
  readonly commonStructs?: readonly Pick<KafkaField, "name" | "fields">[];
}

export interface ConfigFact {
  readonly resource: "topic" | "group" | "client-metrics" | "broker";
  readonly name: string;
  readonly type: string;
  readonly default: string | null;
  readonly internal?: true;
  /** The broker configs that set the default of a topic or group config. */
  readonly synonyms?: readonly string[];
  /** Only for broker configs. A `dynamic-only` config cannot be a property. */
  readonly updateMode?: "read-only" | "per-broker" | "cluster-wide" | "dynamic-only";
}

/** The output of ReleaseFacts.java. */
export interface ReleaseFacts {
  readonly schemas: readonly KafkaSchema[];
  readonly apis: readonly { readonly key: number; readonly name: string; readonly max: number }[];
  readonly errors: readonly { readonly code: number }[];
  /** Each level also has the results of all other getters of Kafka's class MetadataVersion. */
  readonly levels: readonly {
    readonly name: string;
    readonly featureLevel: number;
    readonly didMetadataChange: boolean;
  }[];
  readonly features: readonly object[];
  readonly configs: readonly ConfigFact[];
  readonly texts: readonly { readonly source: string; readonly text: string }[];
}

const PRIMITIVE = /^(bool|u?int\d+|float64|string|uuid|bytes|records)$/;
const ZEROS = ["false", "0", ""];
/** Schemas without an API key that a controller does not use. A new one is therefore recorded. */
const UNUSED_DATA = /^(AbortedTxn|ConsumerProtocol\w+|ControlRecordTypeSchema|EndTxnMarker)$/;

export async function releaseFacts(release: Release): Promise<ReleaseFacts> {
  const [facts] = await runProgram<ReleaseFacts>(release, "ReleaseFacts.java");
  return facts!;
}

/** For each schema that a controller uses, a line with its versions and a line for each field. */
export function schemaLines({ schemas, apis }: ReleaseFacts): object[] {
  return schemas
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((schema) => {
      const { name, type, apiKey = null, flexibleVersions } = schema;
      const isMessage = type === "request" || type === "response";
      const api = apis.find(({ key }) => isMessage && key === apiKey);
      if (isMessage ? api === undefined : UNUSED_DATA.test(name)) return [];
      const [min, last = min] = schema.validVersions.split("-").map(Number);
      // The last version of a message can be unstable, and then it is not served.
      const max = api?.max ?? last!;
      const validVersions = min === max ? `${min}` : `${min}-${max}`;
      const fields = fieldFacts(schema, schema.fields ?? [], max);
      return [
        { schema: name, type, apiKey, validVersions, flexibleVersions },
        ...fields.map((field) => ({ schema: name, ...field })),
      ];
    });
}

function fieldFacts(
  schema: KafkaSchema,
  fields: readonly KafkaField[],
  maxVersion: number,
  prefix = "",
): object[] {
  return fields.flatMap((field) => {
    const { versions = field.taggedVersions ?? "", nullableVersions, taggedVersions } = field;
    if (Number.parseInt(versions, 10) > maxVersion) return [];
    const path = prefix + lowerFirst(field.name);
    const element = field.type.replace("[]", "");
    const kind = PRIMITIVE.test(element) ? element : "struct";
    const given = field.default === undefined ? "" : String(field.default);
    const fact = {
      path,
      type: field.type.startsWith("[]") ? `array of ${kind}` : kind,
      versions,
      nullableVersions,
      ...(field.tag !== undefined && { tag: Number(field.tag), taggedVersions }),
      ...(!ZEROS.includes(given) && { default: /^0x/.test(given) ? `${BigInt(given)}` : given }),
      ...(String(field.ignorable) === "true" && { ignorable: true }),
      flexibleVersions: field.flexibleVersions,
    };
    const inner =
      field.fields ?? schema.commonStructs?.find(({ name }) => name === element)?.fields;
    return [fact, ...fieldFacts(schema, inner ?? [], maxVersion, `${path}.`)];
  });
}

export function lowerFirst(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}

/** Each level of metadata.version, with the getters whose result differs from the level before. */
export function levelLines({ levels }: ReleaseFacts): object[] {
  return levels.map(({ featureLevel, name, didMetadataChange, ...getters }, index) => {
    const before: Readonly<Record<string, unknown>> = levels[index - 1] ?? {};
    const changes = Object.entries(getters).filter(
      ([key, value]) => value !== (before[key] ?? false),
    );
    return {
      level: featureLevel,
      name,
      metadataChanged: didMetadataChange,
      changes: Object.fromEntries(changes),
    };
  });
}

/**
 * The error messages in the classes of the controller. No test reads them: a new rule usually comes
 * with a new message, so their diff points to rules that none of the recorded requests reaches.
 */
export function messageLines({ texts }: ReleaseFacts): object[] {
  // Lines for the log contain `{}`, and the results of toString contain `name=`.
  const messages = texts.filter(({ text }) => /\w \w/.test(text) && !/\{\}|\w=\\u0001/.test(text));
  const lines = messages.map(({ source, text }) =>
    JSON.stringify([source, text.replaceAll("\\u0001", "%s").replaceAll(/\\(['"])/g, "$1")]),
  );
  return [...new Set(lines)].sort().map((line) => JSON.parse(line) as object);
}

/** Adds the properties of this release to the earlier ones, which users may still have set. */
export function propertyTypes({ configs }: ReleaseFacts): string[] {
  const earlier = readFileSync(join(KAFKA_FIXTURES, "property-types.txt"), "utf8");
  const types = new Map<string, string[]>();
  for (const [, name, list] of earlier.matchAll(/^([\w.]+)=(.+)$/gm)) {
    types.set(name!, list!.split(","));
  }
  for (const { name, type, updateMode } of configs) {
    if (updateMode === undefined || updateMode === "dynamic-only") continue;
    types.set(name, [...new Set([...(types.get(name) ?? []), type])].sort());
  }
  return [
    "# The properties that AbstractKafkaConfig.CONFIG_DEF has had since Kafka 3.9.2, with their types.",
    ...[...types.keys()].sort().map((name) => `${name}=${types.get(name)}`),
  ];
}
