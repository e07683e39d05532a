/**
 * Parses a controller's listener properties. The rules, defaults and error messages are those of
 * Kafka's KafkaConfig.
 */

import { canonicalIp, parseIpv4, parseIpv6 } from "../../../base/ip-address.ts";
import { listItems, trimJava } from "../../../state/java/java-text.ts";

export type Properties = ReadonlyMap<string, string>;

/** In the order of their ids in the Kafka protocol. */
export const SECURITY_PROTOCOLS = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"] as const;

export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

export interface Listener {
  /** In upper case. */
  readonly name: string;
  /**
   * An IPv6 address has no brackets. Empty means all interfaces, or the machine's host name in an
   * advertised listener.
   */
  readonly host: string;
  /**
   * 0 lets the operating system choose. An advertised listener then has the port that was bound.
   */
  readonly port: number;
  readonly securityProtocol: SecurityProtocol;
}

/**
 * Both lists have the order of `controller.listener.names`. Voters use the first listener to reach
 * each other.
 */
export interface ControllerListeners {
  readonly listeners: readonly [Listener, ...Listener[]];
  readonly advertisedListeners: readonly [Listener, ...Listener[]];
}

const NAMES = "controller.listener.names";
const PROTOCOL_MAP = "listener.security.protocol.map";
const LISTENER = /^(.*):\/\/\[?([\w%.:-]*)\]?:(-?\d+)$/;
/** Kafka recognizes these prefixes only in lower case. */
const LISTENER_PREFIX = /^listener\.name\.([^.A-Z]+)\./;
const MECHANISM_PREFIX = /^([^.A-Z]+)\.((?:sasl\.|connections\.max\.reauth).*)$/;
const ANY_ADDRESS = "0.0.0.0";
export const MAX_PORT = 65_535;

export function usesTls(protocol: SecurityProtocol): protocol is "SSL" | "SASL_SSL" {
  return protocol === "SSL" || protocol === "SASL_SSL";
}

export function usesSasl(protocol: SecurityProtocol): boolean {
  return protocol === "SASL_PLAINTEXT" || protocol === "SASL_SSL";
}

/** The trimmed value of `listener.name.<listener>.<key>`, or else of `<key>`. */
export function listenerProperty(
  properties: Properties,
  listener: string,
  key: string,
): string | undefined {
  const value = properties.get(listenerPrefix(listener) + key) ?? properties.get(key);
  return value === undefined ? undefined : trimJava(value);
}

/**
 * The trimmed value of `listener.name.<listener>.<mechanism>.<key>`, for example of
 * `sasl.jaas.config`. As in Kafka, a server ignores such a key without both prefixes.
 */
export function mechanismProperty(
  properties: Properties,
  listener: string,
  mechanism: string,
  key: string,
): string | undefined {
  const value = properties.get(`${listenerPrefix(listener)}${mechanism.toLowerCase()}.${key}`);
  return value === undefined ? undefined : trimJava(value);
}

export function listenerPrefix(listener: string): string {
  return `listener.name.${listener.toLowerCase()}.`;
}

/**
 * Splits a name of the form `listener.name.<listener>.<mechanism>.<key>`. The listener and the
 * mechanism are returned in upper case, or as null if that prefix is missing. A listener name that
 * contains a dot is recognized only if it is in `listeners`.
 */
export function splitProperty(
  name: string,
  listeners: readonly string[] = [],
): {
  readonly listener: string | null;
  readonly mechanism: string | null;
  readonly key: string;
} {
  const known = listeners.filter((one) => name.startsWith(listenerPrefix(one)));
  const listener = known.sort((a, b) => b.length - a.length)[0] ?? LISTENER_PREFIX.exec(name)?.[1];
  if (listener === undefined) return { listener: null, mechanism: null, key: name };
  const rest = name.slice(listenerPrefix(listener).length);
  const [, mechanism, key = rest] = MECHANISM_PREFIX.exec(rest) ?? [];
  return { listener: listener.toUpperCase(), mechanism: mechanism?.toUpperCase() ?? null, key };
}

/** The names in upper case. Empty on hosts that do not take their listeners from properties. */
export function controllerListenerNames(properties: Properties): string[] {
  return [...new Set(entriesOf(properties.get(NAMES)?.toUpperCase() ?? ""))];
}

/**
 * Parses the listeners, and throws a RangeError wherever an Apache controller would refuse to
 * start. `voter` is our address in controller.quorum.voters. If the first listener binds to all
 * interfaces, it advertises that address by default (KAFKA-20380).
 */
export function controllerListeners(
  properties: Properties,
  voter?: Pick<Listener, "host" | "port">,
): ControllerListeners {
  const names = controllerListenerNames(properties);
  const text = properties.get("listeners") ?? "PLAINTEXT://:9092";
  const protocols = securityProtocols(properties, names, text);
  const all = parseListeners("listeners", text, protocols);
  checkDistinctPorts(all, text);
  const advertisedText = properties.get("advertised.listeners") ?? "";
  const advertised = parseListeners("advertised.listeners", advertisedText, protocols);
  const [first, ...others] = names.flatMap((name) => all.filter((one) => one.name === name));
  if (first === undefined) {
    throw new RangeError(
      `${NAMES} must contain at least one value appearing in the 'listeners' configuration when running the KRaft controller role`,
    );
  }
  if (all.some(({ name }) => !names.includes(name))) {
    throw new RangeError(
      `The listeners config must only contain KRaft controller listeners from ${NAMES} when process.roles=controller`,
    );
  }
  if (names.length > all.length) {
    throw new RangeError(
      `${NAMES} must only contain values appearing in the 'listeners' configuration when running the KRaft controller role`,
    );
  }
  if (advertised.some(({ host }) => host === ANY_ADDRESS)) {
    throw new RangeError(
      `advertised.listeners cannot use the nonroutable meta-address ${ANY_ADDRESS}. Use a routable IP address.`,
    );
  }
  const advertise = (listener: Listener): Listener =>
    advertised.find(({ name }) => name === listener.name) ??
    (listener.host === ANY_ADDRESS ? { ...listener, host: "" } : listener);
  const usesVoterAddress = voter !== undefined && isWildcard(first.host) && !isWildcard(voter.host);
  const reachable = usesVoterAddress ? { ...first, host: voter.host, port: voter.port } : first;
  return {
    listeners: [first, ...others],
    advertisedListeners: [advertise(reachable), ...others.map(advertise)],
  };
}

function isWildcard(host: string): boolean {
  return host === "" || host === ANY_ADDRESS || canonicalIp(host) === canonicalIp("::");
}

function securityProtocols(
  properties: Properties,
  controllerNames: readonly string[],
  listeners: string,
): ReadonlyMap<string, SecurityProtocol> {
  const text = properties.get(PROTOCOL_MAP);
  if (text !== undefined) return new Map(entriesOf(text).map(parseMapping));
  const protocols = new Map<string, SecurityProtocol>(SECURITY_PROTOCOLS.map((one) => [one, one]));
  const names = listItems(listeners.toUpperCase()).map((entry) => entry.split(":")[0] ?? "");
  const isSecured = (name: string): boolean => name !== "PLAINTEXT" && protocols.has(name);
  // If any listener is named after a secure protocol, Kafka does not default to PLAINTEXT.
  if ([...controllerNames, ...names].some(isSecured)) return protocols;
  for (const name of controllerNames) protocols.set(name, "PLAINTEXT");
  return protocols;
}

function parseMapping(entry: string): [string, SecurityProtocol] {
  const colon = entry.lastIndexOf(":");
  if (colon < 0) {
    throw new RangeError(
      `Error parsing configuration property '${PROTOCOL_MAP}': expected <listener>:<protocol>, found ${entry}`,
    );
  }
  const text = trimJava(entry.slice(colon + 1));
  const protocol = SECURITY_PROTOCOLS.find((one) => one === text.toUpperCase());
  if (protocol === undefined) {
    throw new RangeError(`Invalid security protocol \`${text}\` defined in ${PROTOCOL_MAP}`);
  }
  return [trimJava(entry.slice(0, colon)).toUpperCase(), protocol];
}

/**
 * Parses `NAME://host:port`; null for other text. The host can be empty, and the port is not
 * checked.
 */
function parseListener(text: string): Omit<Listener, "securityProtocol"> | null {
  const [, name, host = "", digits] = LISTENER.exec(text) ?? [];
  return name === undefined ? null : { name: name.toUpperCase(), host, port: Number(digits) };
}

function parseListeners(
  property: string,
  text: string,
  protocols: ReadonlyMap<string, SecurityProtocol>,
): Listener[] {
  const invalid = (reason: string) => new RangeError(`Invalid ${property}=${text}: ${reason}`);
  const listeners = entriesOf(text).map((entry) => {
    const address = parseListener(entry);
    if (address === null) throw invalid(`Unable to parse ${entry} to a broker endpoint`);
    const { name, host, port } = address;
    if (port < 0 || port > MAX_PORT) throw invalid(`port out of range:${port}`);
    const securityProtocol = protocols.get(name);
    if (securityProtocol === undefined) {
      throw invalid(`No security protocol defined for listener ${name} in ${PROTOCOL_MAP}`);
    }
    return { name, host, port, securityProtocol };
  });
  if (new Set(listeners.map(({ name }) => name)).size < listeners.length) {
    throw invalid("Each listener must have a different name");
  }
  return listeners;
}

function checkDistinctPorts(listeners: readonly Listener[], text: string): void {
  for (const { port } of listeners) {
    const hosts = listeners.filter((one) => one.port === port).map(({ host }) => host);
    const isDualStack =
      hosts.length === 2 &&
      hosts.some((host) => parseIpv4(host) !== null) &&
      hosts.some((host) => host.includes(":") && parseIpv6(host) !== null);
    if (port === 0 || hosts.length === 1 || isDualStack) continue;
    throw new RangeError(
      `Invalid listeners=${text}: Each listener must have a different port unless exactly one listener has an IPv4 address and the other IPv6 address`,
    );
  }
}

/** Kafka accepts a comma at the end of these lists. */
function entriesOf(text: string): string[] {
  return listItems(text).filter((entry) => entry !== "");
}
