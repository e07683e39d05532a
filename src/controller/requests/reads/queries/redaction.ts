/**
 * Removes secrets, and values that help to guess them, from records in JSON form. No caller gets
 * them.
 */

import type { Json } from "../../../../protocol/json-form.ts";
import type { RecordName } from "../../../../protocol/metadata-record.ts";
import { isSensitiveBrokerConfig } from "../../../../state/configs/broker-config.ts";
import { ConfigResource, type ConfigResourceType } from "../../../../state/model/metadata-view.ts";

/** Replaces a removed value. */
const REDACTED = "[hidden]";

const SECRET_FIELDS: { readonly [N in RecordName]?: readonly string[] } = {
  userScramCredential: ["salt", "storedKey", "serverKey"],
  accessToken: ["secretHash", "previousSecretHash"],
  rememberedAnswer: ["fingerprint", "answer"],
};

/** Whether DescribeConfigs never returns the value of a config. */
export function isSecretConfig(resourceType: ConfigResourceType, name: string): boolean {
  return resourceType === ConfigResource.BROKER && isSensitiveBrokerConfig(name);
}

/** The JSON form of a record without its secrets. Null values stay null. */
export function withoutSecrets(type: RecordName, json: Json): Json {
  if (json === null || typeof json !== "object" || Array.isArray(json)) return json;
  const fields = type === "config" ? secretFieldsOfConfig(json) : (SECRET_FIELDS[type] ?? []);
  if (fields.length === 0) return json;
  const redacted = Object.entries(json).map(([name, value]) => {
    return [name, fields.includes(name) && value !== null ? REDACTED : value] as const;
  });
  return Object.fromEntries(redacted);
}

function secretFieldsOfConfig({ resourceType, name }: { [name: string]: Json }): readonly string[] {
  return isSecretConfig(resourceType as ConfigResourceType, name as string) ? ["value"] : [];
}
