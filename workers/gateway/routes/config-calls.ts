/** Reading and altering configs, shared by the routes of all config resources. */

import * as v from "valibot";
import type { ConfigResourceRef } from "../../../src/controller/call-data/api.ts";
import { staticPropertyProblem } from "../../../src/controller/config/properties/static-advice.ts";
import { whyIgnored } from "../../../src/state/configs/broker-config.ts";
import { rejectionRisk } from "../../../src/state/configs/broker-validation.ts";
import { ConfigOperation } from "../../../src/state/configs/config-resources.ts";
import type { DescribedConfig } from "../../../src/state/configs/described-config.ts";
import { ConfigResource } from "../../../src/state/model/metadata-view.ts";
import { HttpError, kafkaError, notFound, requireNoError } from "../http/kafka-error.ts";
import { areDistinct, boolean, fields, freeText, listOf, oneOf } from "../routing/input.ts";
import { UNKNOWN_TOPIC } from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { suggestion } from "../routing/similar-names.ts";

type AnyCall = Call<unknown, unknown, unknown>;

const OPERATIONS = ["SET", "DELETE", "APPEND", "SUBTRACT"] as const;

/** Every Kafka config name fits this pattern. We check it because no broker sees these requests. */
export const configName = v.pipe(
  v.string("must be a string"),
  v.regex(
    /^[a-zA-Z0-9._-]{1,249}$/,
    "must be 1 to 249 letters, digits, dots, dashes or underscores",
  ),
  v.description("The name of a config."),
);

/** A route with this field sets `hasConfigValues`. */
export const configValue = v.pipe(
  freeText(32_767),
  v.description(
    "The config's value. A number or a boolean is accepted too, and stored as you wrote it.",
  ),
);

export const setBody = fields({ value: configValue });

const changeEntry = v.pipe(
  fields({
    name: configName,
    value: v.optional(v.nullable(configValue), null),
    operation: v.nullish(oneOf(OPERATIONS), "SET"),
  }),
  v.check(
    ({ value: given, operation }) => given !== null || operation === "DELETE",
    "must have a value, unless its operation is DELETE",
  ),
  // Kafka ignores the value of a DELETE, so it must not be validated either.
  v.transform((change) => (change.operation === "DELETE" ? { ...change, value: null } : change)),
);

/**
 * Refuses duplicate names: of two changes to one config only one could be applied, and the client
 * would not know which.
 */
export function withoutDuplicateNames<T extends { readonly name: string }>() {
  const areOnce = (entries: T[]) => areDistinct(entries, ({ name }) => name);
  return v.check<T[], string>(areOnce, "must not have duplicate config names");
}

export const changes = v.pipe(listOf(changeEntry), withoutDuplicateNames());

export const alterBody = fields({
  data: changes,
  validate_only: v.optional(boolean, false),
});

export type ConfigChange = v.InferOutput<typeof changeEntry>;

/**
 * Reads the configs of a resource and sets the ETag of the response. Throws 404 for an unknown
 * resource.
 */
export async function readConfigs(
  call: AnyCall,
  resource: ConfigResourceRef,
): Promise<readonly DescribedConfig[]> {
  const { found, configs, etag } = await call.quorumClient.read({ what: "configs", resource });
  if (found) {
    call.setEtag(etag);
    return configs;
  }
  if (resource.type === "topic") throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  throw notFound(`Broker ${resource.name} cannot be found.`);
}

/** Reads one config of a resource; throws 404 for an unknown config. */
export async function readConfig(
  call: AnyCall,
  resource: ConfigResourceRef,
  name: string,
): Promise<DescribedConfig> {
  const configs = await readConfigs(call, resource);
  const found = configs.find((config) => config.name === name);
  if (found === undefined) throw configNotFound(call, resource, name, configs);
  return found;
}

function configNotFound(
  { clusterId }: AnyCall,
  resource: ConfigResourceRef,
  name: string,
  known: readonly DescribedConfig[],
) {
  const type = resource.type.toUpperCase().replace("-", "_");
  // The resource of all brokers has an empty name.
  const what = resource.name === "" ? type : `${type} ${resource.name}`;
  const hint = suggestion(
    name,
    known.map((config) => config.name),
  );
  return notFound(`Config ${name} cannot be found for ${what} in cluster ${clusterId}.${hint}`);
}

/**
 * Returns the error for the first change to an unknown config, or null if all are known. This does
 * not work for brokers, because the controller lists only the broker configs that are set.
 */
async function findUnknownConfig(
  call: AnyCall,
  resource: ConfigResourceRef,
  changes: readonly Pick<ConfigChange, "name">[],
): Promise<HttpError | null> {
  const { found, configs } = await call.quorumClient.read({ what: "configs", resource });
  if (!found) return kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  const known = new Set(configs.map(({ name }) => name));
  const unknown = changes.find(({ name }) => !known.has(name));
  return unknown === undefined ? null : configNotFound(call, resource, unknown.name, configs);
}

/**
 * Alters configs and refuses unknown ones. A retry with an idempotency key must return the stored
 * response even if the resource was deleted since.
 */
export async function alterExistingConfigs(
  call: AnyCall,
  resource: ConfigResourceRef,
  changes: readonly ConfigChange[],
  options?: AlterOptions,
): Promise<Response> {
  const problem = await findUnknownConfig(call, resource, changes).catch((error: unknown) => {
    // The caller may not read the configs. Skip this check, and let the controller refuse the
    // change, so that the refusal is audited.
    if (error instanceof HttpError && error.status === 403) return null;
    throw error;
  });
  if (problem === null) return alterConfigs(call, resource, changes, options);
  if (call.request.idempotency === null) throw problem;
  // This may be a retry of a request that succeeded, and only the controller knows. For an unknown
  // config, we ask with a validation, which replays a stored response but changes nothing. For a
  // missing topic, we send the real change, so that its refusal is stored. Otherwise a delayed
  // attempt could change a new topic with the same name.
  const isMissing = problem.errorCode in UNKNOWN_TOPIC;
  const sent = alterConfigs(call, resource, changes, isMissing ? options : { validateOnly: true });
  const response = await sent.catch((error: unknown) => {
    const isRefusal = error instanceof HttpError && (error.status === 400 || error.status === 404);
    throw isRefusal ? problem : error;
  });
  if (!isMissing && !call.request.isReplayed) throw problem;
  return response;
}

interface AlterOptions {
  readonly validateOnly: boolean;
}

const NUMBERS: { readonly [T in ConfigResourceRef["type"]]: number } = {
  topic: ConfigResource.TOPIC,
  broker: ConfigResource.BROKER,
  group: ConfigResource.GROUP,
  "client-metrics": ConfigResource.CLIENT_METRICS,
};

/** Returns a resource of an IncrementalAlterConfigs request. */
export function alteration({ type, name }: ConfigResourceRef, changes: readonly ConfigChange[]) {
  return {
    resourceType: NUMBERS[type],
    resourceName: name,
    configs: changes.map((change) => ({
      name: change.name,
      configOperation: ConfigOperation[change.operation],
      value: change.value,
    })),
  };
}

/**
 * Refuses broker configs that the brokers would ignore. Kafka's tools send such changes through a
 * broker, which validates them, and the controller stores whatever it gets. No broker sees an HTTP
 * request, so the gateway has to do the check. Removals are always allowed.
 */
function requireApplicable(broker: ConfigResourceRef, changes: readonly ConfigChange[]): void {
  for (const { name, value, operation } of changes) {
    if (value === null || operation === "SUBTRACT") continue;
    const problem =
      staticPropertyProblem(name) ?? whyIgnored(name, value, { perBroker: broker.name !== "" });
    if (problem !== null) throw kafkaError("INVALID_CONFIG", problem);
  }
}

/**
 * Returns the first reason why a broker might reject these changes, or null. Removals are exempt,
 * because they are how a rejected value is repaired.
 */
function firstRejectionRisk(changes: readonly ConfigChange[]): string | null {
  const risks = changes.map(({ name, value }) =>
    value === null ? null : rejectionRisk(name, value),
  );
  return risks.find((risk) => risk !== null) ?? null;
}

/** Alters configs of one resource atomically. */
export async function alterConfigs(
  call: AnyCall,
  resource: ConfigResourceRef,
  changes: readonly ConfigChange[],
  options: AlterOptions = { validateOnly: false },
): Promise<Response> {
  if (resource.type === "broker") requireApplicable(resource, changes);
  const risk = resource.type === "broker" ? firstRejectionRisk(changes) : null;
  // We refuse a risky change and recommend Kafka's tool, but let the controller validate it first.
  // That advice would not help a caller who lacks permission or has named a controller's ID.
  const validateOnly = options.validateOnly || risk !== null;
  const { responses } = await call.quorumClient.write(
    "incrementalAlterConfigs",
    { resources: [alteration(resource, changes)], validateOnly },
    { idempotent: validateOnly, ...call.precondition({ kind: "configs", resource }) },
  );
  const [altered] = responses;
  if (altered === undefined) throw new Error("Cannot read the response: it has no resource");
  requireNoError(altered.errorCode, altered.errorMessage);
  if (risk !== null) throw kafkaError("INVALID_CONFIG", risk);
  return call.noContent();
}
