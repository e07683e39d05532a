/** Client metrics subscriptions (KIP-714): the configs of CLIENT_METRICS resources. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isJavaPattern } from "../java/java-pattern.ts";
import { splitJava, trimJava } from "../java/java-text.ts";
import { type ConfigKey, invalidConfig, parseConfigs, unknownName } from "./config-key.ts";

/** In the order in which Kafka checks them. */
export const CLIENT_METRICS_CONFIGS: readonly ConfigKey[] = [
  { name: "metrics", type: "LIST", default: "", distinct: true },
  { name: "interval.ms", type: "INT", default: "300000" },
  { name: "match", type: "LIST", default: "", distinct: true },
];

const MIN_INTERVAL_MS = 100n;
const MAX_INTERVAL_MS = 3_600_000n;
/** Limited because V8 can take cubic time to parse a regular expression: 6.6 s for 32 KB. */
const MAX_MATCH_LENGTH = 1024;

/** The client attributes that a match pattern can select. */
const SELECTORS: ReadonlySet<string> = new Set([
  "client_instance_id",
  "client_id",
  "client_software_name",
  "client_software_version",
  "client_source_address",
  "client_source_port",
]);

/**
 * Validates the configs of a subscription. Error codes: INVALID_REQUEST, INVALID_CONFIG,
 * POLICY_VIOLATION.
 */
export function clientMetricsRefusal(
  name: string,
  configs: ReadonlyMap<string, string>,
): Refusal | null {
  const malformed = (message: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, message);
  if (name === "") return malformed("Subscription name can't be empty");
  const unknown = unknownName(CLIENT_METRICS_CONFIGS, configs.keys());
  if (unknown !== null) return malformed(`Unknown client metrics configuration: ${unknown}`);
  const values = parseConfigs(CLIENT_METRICS_CONFIGS, configs);
  if (values instanceof Refusal) return values;
  const intervalMs = values.get("interval.ms") as bigint;
  if (intervalMs < MIN_INTERVAL_MS || intervalMs > MAX_INTERVAL_MS) {
    return malformed(
      `Invalid value ${intervalMs} for interval.ms, interval must be between ${MIN_INTERVAL_MS} and ${MAX_INTERVAL_MS} (1 hour)`,
    );
  }
  const matches = values.get("match") as readonly string[];
  if (matches.some((match) => match.length > MAX_MATCH_LENGTH)) {
    const message = `A client matching pattern can have at most ${MAX_MATCH_LENGTH} characters.`;
    return new Refusal(ErrorCode.POLICY_VIOLATION, message);
  }
  const invalid = matches.find((match) => !isMatch(match));
  if (invalid === undefined) return null;
  return invalidConfig(`Illegal client matching pattern: ${invalid}`);
}

/** A selector and a regular expression, separated by one '='. */
function isMatch(match: string): boolean {
  const [selector = "", pattern = "", ...more] = splitJava(match, "=");
  const isPair = match.includes("=") && pattern !== "" && more.length === 0;
  return isPair && SELECTORS.has(trimJava(selector)) && isJavaPattern(trimJava(pattern));
}
