/** The fields of a JSON schema as a nested list. */

import { Prose } from "../parts/prose.tsx";
import type { Schema } from "./openapi.ts";

function typeOf(schema: Schema): string {
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) return [...new Set(variants.map(typeOf))].join(" or ");
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.items !== undefined) return `list of ${typeOf(schema.items)}`;
  const { minimum, maximum = Number.POSITIVE_INFINITY } = schema;
  const range =
    minimum !== undefined && maximum < 2 ** 31 - 1 ? ` from ${minimum} to ${maximum}` : "";
  return schema.enum?.join(" | ") ?? [schema.type ?? "any"].flat().join(" or ") + range;
}

/** The object schemas that a value, or an item of it, can have. */
function objectsOf(schema: Schema): Schema[] {
  if (schema.items !== undefined) return objectsOf(schema.items);
  return (schema.anyOf ?? schema.oneOf)?.flatMap(objectsOf) ?? (schema.properties ? [schema] : []);
}

export function Field({
  name,
  schema,
  notes,
}: {
  name: string;
  schema: Schema;
  notes: readonly (string | false)[];
}) {
  const facts = [
    typeOf(schema),
    ...notes,
    schema.default !== undefined && `default ${JSON.stringify(schema.default)}`,
  ];
  return (
    <li>
      <code class="type">{name}</code>{" "}
      <span class="muted">{facts.filter(Boolean).join(" · ")}</span>
      {schema.description && (
        <p>
          <Prose text={schema.description} />
        </p>
      )}
      <Fields schema={schema} />
    </li>
  );
}

export function Fields({ schema }: { schema: Schema }) {
  return (
    <>
      {objectsOf(schema).map(({ properties = {}, required = [] }) => (
        <ul class="fields" key={Object.keys(properties).join()}>
          {Object.entries(properties).map(([name, child]) => (
            <Field
              key={name}
              name={name}
              schema={child}
              notes={[!required.includes(name) && "optional"]}
            />
          ))}
        </ul>
      ))}
    </>
  );
}
