/** Validates the configs of topics, in the order and with the messages of Kafka. */

import { encodeUtf8 } from "../../base/byte-writer.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import { MAX_STRING_BYTES } from "../../protocol/schema/value-codec.ts";
import { NO_TIERED_STORAGE } from "../model/kafka-wording.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import {
  type ConfigValue,
  invalidConfig,
  invalidValue,
  parseConfig,
  parseConfigs,
  unknownName,
} from "./config-key.ts";
import { staticTopicDefaults } from "./effective-config.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

const MAX_BYTES_PER_CHARACTER = 3;
export const VALUE_TOO_LONG = `The configuration value cannot be added because it exceeds the maximum value size of ${MAX_STRING_BYTES} bytes.`;

/**
 * True when the value does not fit into a record. Appending to a list can make it too long, even if
 * the request and the current value are not.
 */
export function isTooLong(value: string): boolean {
  if (value.length * MAX_BYTES_PER_CHARACTER <= MAX_STRING_BYTES) return false;
  return value.length > MAX_STRING_BYTES || encodeUtf8(value).length > MAX_STRING_BYTES;
}

/** The fixed cost of validating a resource, which goes through every config that Kafka defines. */
const STEPS_PER_RESOURCE = 4;
const CHARACTERS_PER_STEP = 32;

/** Counts the work of validating these configs of one resource. */
export function validationSteps(
  configs: readonly { readonly name: string; readonly value: string | null }[],
): Steps<void> {
  let steps = STEPS_PER_RESOURCE;
  for (const { name, value } of configs)
    steps += 1 + Math.floor((name.length + (value?.length ?? 0)) / CHARACTERS_PER_STEP);
  return countSteps(steps);
}

/** `STEPS_PER_RESOURCE` covers shorter values. */
const MIN_COUNTED_LENGTH = 256;

/**
 * The work of parsing a resource's stored values. Every request repeats that, even if it changes
 * nothing.
 */
export function storedValueSteps(stored: ReadonlyMap<string, string>): number {
  let characters = 0;
  for (const { length } of stored.values()) if (length >= MIN_COUNTED_LENGTH) characters += length;
  return Math.floor(characters / CHARACTERS_PER_STEP);
}

/** Validates the configs of a new topic. Error codes: INVALID_CONFIG, POLICY_VIOLATION. */
export function newTopicConfigRefusal(view: MetadataView, configs: Texts): Refusal | null {
  if ([...configs.values()].some(isTooLong)) return invalidConfig(VALUE_TOO_LONG);
  return topicConfigRefusal(view, configs) ?? sizeRefusal(ConfigResource.TOPIC, configs);
}

/** The total length of one resource's config names and values. Enough for 16 maximal key stores. */
const MAX_CHARACTERS = 512 * 1024;
/**
 * Topics have a lower limit, because every partition change reads their configs. It is enough for
 * two maximal lists of throttled replicas.
 */
const MAX_TOPIC_CHARACTERS = 72 * 1024;

/** Refuses configs that grow beyond the limit for one resource. Error code: POLICY_VIOLATION. */
export function sizeRefusal(resourceType: number, after: Texts, before?: Texts): Refusal | null {
  const limit = resourceType === ConfigResource.TOPIC ? MAX_TOPIC_CHARACTERS : MAX_CHARACTERS;
  if (charactersOf(after) <= Math.max(limit, charactersOf(before))) return null;
  const message = `The configs of this resource can have at most ${limit} characters in all.`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}

function charactersOf(configs: Texts | undefined): number {
  let characters = 0;
  for (const [name, value] of configs ?? []) characters += name.length + value.length;
  return characters;
}

type Texts = ReadonlyMap<string, string>;
type Values = ReadonlyMap<string, ConfigValue>;

/** As a local retention, this value means the same as the topic's total retention. */
const AS_RETENTION = -2n;
const UNLIMITED = -1n;

/**
 * Validates a topic's new configs. `before` holds its current ones. Rules that relate two configs
 * also take the defaults from the controller's properties into account. Error code: INVALID_CONFIG.
 */
export function topicConfigRefusal(
  view: MetadataView,
  configs: Texts,
  before: Texts = new Map(),
): Refusal | null {
  const basis = validationBasis(view);
  if (configs.size > 0 || before.size > 0) return validate(basis, view, configs, before);
  if (basis.refusalWithoutConfigs === undefined) {
    basis.refusalWithoutConfigs = validate(basis, view, configs, before);
  }
  return basis.refusalWithoutConfigs;
}

function validate(
  { defaults }: ValidationBasis,
  view: MetadataView,
  configs: Texts,
  before: Texts,
): Refusal | null {
  const unknown = unknownName(TOPIC_CONFIGS, configs.keys());
  if (unknown !== null) return invalidConfig(`Unknown topic config name: ${unknown}`);
  if (defaults instanceof Refusal) return defaults;
  const values = new Map(defaults);
  for (const key of TOPIC_CONFIGS) {
    const text = configs.get(key.name);
    if (text === undefined) continue;
    const value = parseConfig(key, text);
    if (value instanceof Refusal) return value;
    values.set(key.name, value);
  }
  const problem = compactionLagProblem(values) ?? remoteStorageProblem(view, values, before);
  return problem === null ? null : invalidConfig(problem);
}

/** The inputs of the validation that all topics share. */
interface ValidationBasis {
  readonly defaults: ReturnType<typeof parseConfigs>;
  /** The result for a topic that has no configs and had none; undefined until it is needed. */
  refusalWithoutConfigs: Refusal | null | undefined;
}

/** Caches the basis for the controller's properties, so that it is not rebuilt for every topic. */
const BASES = new WeakMap<Texts, ValidationBasis>();

function validationBasis(view: MetadataView): ValidationBasis {
  const { properties } = view.node;
  let basis = BASES.get(properties);
  if (basis === undefined) {
    const defaults = parseConfigs(TOPIC_CONFIGS, staticTopicDefaults(properties));
    basis = { defaults, refusalWithoutConfigs: undefined };
    BASES.set(properties, basis);
  }
  return basis;
}

function compactionLagProblem(values: Values): string | null {
  const minLag = long(values, "min.compaction.lag.ms");
  const maxLag = long(values, "max.compaction.lag.ms");
  if (minLag <= maxLag) return null;
  return `conflict topic config setting min.compaction.lag.ms (${minLag}) > max.compaction.lag.ms (${maxLag})`;
}

/** Tiered storage (KIP-405, KIP-950). */
function remoteStorageProblem(view: MetadataView, values: Values, before: Texts): string | null {
  if (values.get("remote.storage.enable") !== true) {
    const wasEnabled = before.get("remote.storage.enable")?.toLowerCase() === "true";
    if (!wasEnabled || values.get("remote.log.delete.on.disable") === true) return null;
    return "It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.";
  }
  if (view.node.properties.get("remote.log.storage.system.enable")?.toLowerCase() !== "true") {
    return `${NO_TIERED_STORAGE}. Topic cannot be configured with remote log storage.`;
  }
  const policy = values.get("cleanup.policy") as readonly string[];
  if (policy.some((item) => item !== "delete")) {
    return "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.";
  }
  return (
    localRetentionProblem(values, "bytes") ??
    localRetentionProblem(values, "ms") ??
    copyLagProblem(values, "bytes") ??
    copyLagProblem(values, "ms") ??
    copyDisabledProblem(values)
  );
}

/** Local retention must not exceed the total retention. */
function localRetentionProblem(values: Values, unit: "bytes" | "ms"): string | null {
  const retention = long(values, `retention.${unit}`);
  const local = long(values, `local.retention.${unit}`);
  const unlimited = unit === "bytes" ? retention < 0n : retention === UNLIMITED;
  if (unlimited || local === AS_RETENTION) return null;
  if (local === UNLIMITED) {
    const reason = `Value must not be -1 as retention.${unit} value is set as ${retention}.`;
    return invalidValue(`local.retention.${unit}`, String(local), reason);
  }
  if (local <= retention) return null;
  const reason = `Value must not be more than retention.${unit} property value: ${retention}`;
  return invalidValue(`local.retention.${unit}`, String(local), reason);
}

function copyLagProblem(values: Values, unit: "bytes" | "ms"): string | null {
  const lag = long(values, `remote.copy.lag.${unit}`);
  const local = long(values, `local.retention.${unit}`);
  const kept = local === AS_RETENTION ? long(values, `retention.${unit}`) : local;
  if (lag <= 0n || kept < 0n || lag <= kept) return null;
  const reason = `Value must not exceed local.retention.${unit} (effective value: ${kept})`;
  return invalidValue(`remote.copy.lag.${unit}`, String(lag), reason);
}

function copyDisabledProblem(values: Values): string | null {
  if (values.get("remote.log.copy.disable") !== true) return null;
  for (const unit of ["bytes", "ms"]) {
    const local = long(values, `local.retention.${unit}`);
    if (local === AS_RETENTION || local === long(values, `retention.${unit}`)) continue;
    return `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and \`retention.${unit}\` must be set to the identical value because there will be no more logs copied to the remote storage.`;
  }
  return null;
}

function long(values: Values, name: string): bigint {
  return values.get(name) as bigint;
}
