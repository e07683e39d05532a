/**
 * Parses the SASL properties: how clients log in to our listeners, and how we log in to other
 * voters.
 */

import {
  isPasswordModule,
  type JaasConfig,
  loginModuleOf,
  parseJaasConfig,
} from "../../../protocol/sasl/jaas-config.ts";
import {
  isSaslMechanism,
  SASL_MECHANISMS,
  type SaslMechanism,
} from "../../../protocol/sasl/mechanisms.ts";
import type { SaslLogin } from "../../../protocol/sasl/sasl-client.ts";
import { listItems, parseInteger, trimJava } from "../../../state/java/java-text.ts";
import { SASL_LISTENER_PROPERTIES } from "./definitions/listener-properties.ts";
import {
  controllerListeners,
  listenerPrefix,
  listenerProperty,
  mechanismProperty,
  type Properties,
  type SecurityProtocol,
  usesSasl,
} from "./listeners.ts";

export interface ListenerSecurity {
  readonly name: string;
  readonly securityProtocol: SecurityProtocol;
  /** sasl.enabled.mechanisms, by name. Empty unless the protocol has SASL. */
  readonly mechanisms: ReadonlyMap<string, MechanismConfig>;
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number;
}

export interface MechanismConfig {
  readonly mechanism: SaslMechanism;
  /**
   * The options of sasl.jaas.config: `user_<name>` for the users of PLAIN, `username` and
   * `password` for this controller.
   */
  readonly options: ReadonlyMap<string, string>;
  /** connections.max.reauth.ms; Infinity when switched off. */
  readonly maxReauthMs: number;
}

const ENABLED_MECHANISMS = "sasl.enabled.mechanisms";
const VOTER_MECHANISM = "sasl.mechanism.controller.protocol";
const JAAS_CONFIG = "sasl.jaas.config";
const MAX_REAUTH = "connections.max.reauth.ms";
const FAILURE_DELAY = "connection.failed.authentication.delay.ms";
/** Kafka's default for both properties that name mechanisms. */
const DEFAULT_MECHANISM = "GSSAPI";
const JAAS_FILE_HINT =
  "Without that property, the entry KafkaServer of the file in KAFKA_OPTS=-Djava.security.auth.login.config=<file> applies.";

/**
 * Returns each listener's settings by name, or nothing if `controller.listener.names` is not set.
 * Throws a RangeError that names the invalid property.
 */
export function listenerSecurity(properties: Properties): ReadonlyMap<string, ListenerSecurity> {
  if (!properties.has("controller.listener.names")) return new Map();
  const listeners = controllerListeners(properties).listeners.map(({ name, securityProtocol }) => {
    const enabled = usesSasl(securityProtocol) ? enabledMechanisms(properties, name) : [];
    const configs = enabled.map((mechanism) => mechanismConfig(properties, name, mechanism));
    const delay = listenerProperty(properties, name, FAILURE_DELAY);
    return {
      name,
      securityProtocol,
      mechanisms: new Map(configs.map((config) => [config.mechanism, config])),
      failureDelayMs: durationMs(FAILURE_DELAY, delay),
    };
  });
  return new Map(listeners.map((listener) => [listener.name, listener]));
}

/**
 * How this controller authenticates at other voters; null if the first controller listener has no
 * SASL. Throws a RangeError that names the invalid or missing property.
 */
export function voterLogin(properties: Properties): SaslLogin | null {
  const [{ name, securityProtocol }] = controllerListeners(properties).listeners;
  if (!usesSasl(securityProtocol)) return null;
  const mechanism = supported(VOTER_MECHANISM, voterMechanism(properties));
  const options = jaasConfig(properties, name, mechanism)?.options;
  const username = options?.get("username");
  const password = options?.get("password");
  if (username && password) return { mechanism, username, password };
  throw new RangeError(
    `Cannot authenticate at other voters: ${jaasProperty(name, mechanism)} must have the options username and password. ${JAAS_FILE_HINT}`,
  );
}

/** sasl.mechanism.controller.protocol, which may name an unsupported mechanism. */
export function voterMechanism(properties: Properties): string {
  return trimJava(properties.get(VOTER_MECHANISM) ?? DEFAULT_MECHANISM);
}

/**
 * Returns a warning for each listener that enables PLAIN but has no JAAS configuration. Kafka would
 * refuse to start with such a listener.
 */
export function missingJaasWarnings(properties: Properties): string[] {
  return [...listenerSecurity(properties).values()]
    .filter(
      ({ name, mechanisms }) =>
        mechanisms.has("PLAIN") && !properties.has(jaasProperty(name, "PLAIN")),
    )
    .map(
      ({ name }) =>
        `${jaasProperty(name, "PLAIN")} is not set, so PLAIN accepts only access tokens on the listener ${name}. ${JAAS_FILE_HINT}`,
    );
}

function enabledMechanisms(properties: Properties, listener: string): SaslMechanism[] {
  const property = `${ENABLED_MECHANISMS} of the listener ${listener}`;
  const text = listenerProperty(properties, listener, ENABLED_MECHANISMS) ?? DEFAULT_MECHANISM;
  const names = listItems(text);
  if (names.length === 0) throw new RangeError(`Invalid ${property}: expected a mechanism`);
  return names.map((name) => supported(property, name));
}

/** A property names a SASL mechanism that Quorate does not implement. */
export class UnsupportedMechanismError extends RangeError {}

function supported(property: string, name: string): SaslMechanism {
  if (isSaslMechanism(name)) return name;
  const origin = name === DEFAULT_MECHANISM ? ", which is Kafka's default," : "";
  throw new UnsupportedMechanismError(
    `Invalid ${property}: the mechanism ${name}${origin} is not supported. Supported are ${SASL_MECHANISMS.join(", ")}.`,
  );
}

function mechanismConfig(
  properties: Properties,
  listener: string,
  mechanism: SaslMechanism,
): MechanismConfig {
  const reauth =
    mechanismProperty(properties, listener, mechanism, MAX_REAUTH) ??
    listenerProperty(properties, listener, MAX_REAUTH);
  return {
    mechanism,
    options: jaasConfig(properties, listener, mechanism)?.options ?? new Map(),
    maxReauthMs: durationMs(MAX_REAUTH, reauth) || Number.POSITIVE_INFINITY,
  };
}

function jaasConfig(
  properties: Properties,
  listener: string,
  mechanism: SaslMechanism,
): JaasConfig | null {
  const property = jaasProperty(listener, mechanism);
  const text = mechanismProperty(properties, listener, mechanism, JAAS_CONFIG);
  if (text === undefined) return null;
  const config = parseJaasConfig(text, property);
  if (isPasswordModule(config)) return config;
  throw new RangeError(
    `Invalid ${property}: expected the login module ${loginModuleOf(mechanism)}. Quorate cannot run another module, so its credentials and checks are lost. Use SCRAM credentials, PLAIN users in this property, or client certificates.`,
  );
}

/** As in Kafka, a server reads sasl.jaas.config only under this name. */
export function jaasProperty(listener: string, mechanism: SaslMechanism): string {
  return `${listenerPrefix(listener)}${mechanism.toLowerCase()}.${JAAS_CONFIG}`;
}

function durationMs(
  property: typeof MAX_REAUTH | typeof FAILURE_DELAY,
  given: string | undefined,
): number {
  const text = given ?? String(SASL_LISTENER_PROPERTIES[property].byDefault);
  const value = parseInteger(text, "LONG");
  if (value !== null && value < 0n && property === MAX_REAUTH) return 0;
  if (value !== null && value >= 0n) return Math.min(Number(value), Number.MAX_SAFE_INTEGER);
  throw new RangeError(`Invalid ${property}=${text}: expected an integer of at least 0`);
}
