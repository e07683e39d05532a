/**
 * Works out whether a property has any effect, so that we can warn about those that do not. That
 * depends on the host and the listeners: `ssl.keystore.location`, for example, matters only if a
 * listener uses TLS.
 */

import { CONTROLLER_DEFAULTS } from "../../../state/configs/broker-config.ts";
import { GROUP_LIMITS } from "../../../state/configs/group-config.ts";
import {
  NODE_PROPERTIES,
  SASL_LISTENER_PROPERTIES,
  TLS_PROPERTIES,
} from "./definitions/listener-properties.ts";
import {
  type Listener,
  listenerPrefix,
  type Properties,
  splitProperty,
  usesSasl,
  usesTls,
} from "./listeners.ts";
import { HTTPS_PREFIX, type NodeConfig } from "./node-config.ts";
import { CLASS_PROPERTIES, usesClass } from "./refused-properties.ts";
import { COMMON_PROPERTIES } from "./typed-property.ts";

/** The broker configs that hold the limits of group configs. */
const GROUP_LIMIT_NAMES = GROUP_LIMITS.flatMap(({ min, max }) => [min, max])
  .map((limit) => limit?.[0])
  .filter((name) => name !== undefined);

/** These have an effect on every host. */
export const COMMON_NAMES: ReadonlySet<string> = new Set([
  ...CONTROLLER_DEFAULTS.keys(),
  ...GROUP_LIMIT_NAMES,
  ...Object.keys(COMMON_PROPERTIES),
]);

/** These have an effect only with `quorate controller`. */
export const NODE_NAMES: ReadonlySet<string> = new Set(Object.keys(NODE_PROPERTIES));

/** These have an effect on a listener with TLS. */
const TLS_NAMES = new Set(Object.keys(TLS_PROPERTIES));

/** These have an effect on a listener with SASL. */
const SASL_NAMES = new Set(Object.keys(SASL_LISTENER_PROPERTIES));

/** These also have an effect when prefixed with a SASL listener and a mechanism. */
const MECHANISM_NAMES = new Set(["connections.max.reauth.ms", "sasl.jaas.config"]);

/**
 * Whether the controller reads the property `name`. `node` is null on hosts that do not take their
 * listeners and folders from properties.
 *
 * A property that names a Java class counts as read wherever Kafka would use the class, because we
 * accept only the classes whose behaviour Quorate implements.
 */
export function hasEffect(properties: Properties, name: string, node: NodeConfig | null): boolean {
  if (node === null) return COMMON_NAMES.has(name) || CLASS_PROPERTIES.has(name);
  return (
    COMMON_NAMES.has(name) ||
    isReadByNode(name, node) ||
    (hasHttps(node) && isReadByHttps(name)) ||
    isReadByListener(name, node.listeners, properties)
  );
}

function hasHttps({ httpListener }: NodeConfig): boolean {
  return httpListener.protocol === "https";
}

/** The properties that concern the whole node, and so have no prefix. */
function isReadByNode(name: string, node: NodeConfig): boolean {
  if (CLASS_PROPERTIES.has(name)) return usesClass(name, node.listeners, hasHttps(node));
  // A controller connects to the others through the first listener.
  const logsIn = usesSasl(node.listeners[0].securityProtocol);
  return NODE_NAMES.has(name) || (logsIn && name === "sasl.mechanism.controller.protocol");
}

/**
 * The HTTPS listener ignores `ssl.client.auth` unless it has the `quorate.http.` prefix. It neither
 * maps certificates to principals nor opens connections, so it ignores those properties too.
 */
function isReadByHttps(name: string): boolean {
  const key = name.replace(HTTPS_PREFIX, "");
  if (key === "ssl.client.auth") return key !== name;
  return TLS_NAMES.has(key) && !/^ssl\.(principal|endpoint)\./.test(key);
}

/** A name without a prefix applies to each listener that has no value with its own prefix. */
function isReadByListener(
  name: string,
  listeners: readonly Listener[],
  properties: Properties,
): boolean {
  const listenerNames = listeners.map((one) => one.name);
  const { listener, mechanism, key } = splitProperty(name, listenerNames);
  const addressed = listeners.filter((one) =>
    listener === null ? !properties.has(listenerPrefix(one.name) + name) : one.name === listener,
  );
  const isOwnClass = listener !== null && CLASS_PROPERTIES.has(key);
  const isSaslProperty = (mechanism === null ? SASL_NAMES : MECHANISM_NAMES).has(key);
  const isTlsProperty = mechanism === null && TLS_NAMES.has(key);
  return addressed.some(
    ({ securityProtocol }) =>
      isOwnClass ||
      (isSaslProperty && usesSasl(securityProtocol)) ||
      (isTlsProperty && usesTls(securityProtocol)),
  );
}
