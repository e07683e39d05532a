/** The properties with which a controller does not start, because ignoring them would remove a protection. */

import { trimJava } from "../../state/java/java-text.ts";
import {
  controllerListenerNames,
  controllerListeners,
  type Listener,
  type Properties,
  splitProperty,
  usesSasl,
  usesTls,
} from "./listeners.ts";
import { HTTP_LISTENER_PROPERTY, HTTPS_PREFIX } from "./node-config.ts";

const SECURITY = "org.apache.kafka.common.security";

/** The properties that name Java classes, with the classes of Kafka or Java whose behaviour Quorate has. */
export const CLASS_PROPERTIES: ReadonlyMap<string, readonly string[]> = new Map([
  ["alter.config.policy.class.name", []],
  ["create.topic.policy.class.name", []],
  ["client.quota.callback.class", []],
  ["principal.builder.class", [`${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`]],
  ["sasl.client.callback.handler.class", [`${SECURITY}.authenticator.SaslClientCallbackHandler`]],
  ["sasl.login.callback.handler.class", []],
  ["sasl.login.class", [`${SECURITY}.authenticator.DefaultLogin`]],
  [
    "sasl.server.callback.handler.class",
    [`${SECURITY}.plain.internals.PlainServerCallbackHandler`],
  ],
  ["security.providers", []],
  ["ssl.engine.factory.class", [`${SECURITY}.ssl.DefaultSslEngineFactory`]],
  ["ssl.provider", ["SunJSSE"]],
]);

/** Throws a RangeError for the first property that is refused. */
export function refuseUnsupported(properties: Properties): void {
  const [message] = unsupportedProperties(properties).values();
  if (message !== undefined) throw new RangeError(message);
}

/** The error message for each property that is refused. An empty value counts as unset. */
export function unsupportedProperties(properties: Properties): Map<string, string> {
  const messages = new Map<string, string>();
  const listeners = controllerListenerNames(properties);
  for (const [name, text] of properties) {
    const { key } = splitProperty(name.replace(HTTPS_PREFIX, ""), listeners);
    const value = trimJava(text);
    const reason = value === "" ? null : refusalOf(key, value);
    if (reason === null || isOnlyForBrokers(properties, name)) continue;
    messages.set(name, `Unsupported property ${name}: ${reason}`);
  }
  return messages;
}

/** Whether a controller with these listeners would use the class in a property without a prefix. */
export function usesClass(
  name: string,
  listeners: readonly Listener[],
  hasHttps: boolean,
): boolean {
  const protocols = listeners.map(({ securityProtocol }) => securityProtocol);
  if (name.startsWith("ssl.")) return hasHttps || protocols.some(usesTls);
  if (name === "sasl.client.callback.handler.class") return protocols.some(usesSasl);
  // A server reads the other classes of SASL only with the prefixes of a listener and a mechanism.
  return !name.startsWith("sasl.");
}

/** A file that brokers share also has the classes of their listeners. */
function isOnlyForBrokers(properties: Properties, name: string): boolean {
  const names = controllerListenerNames(properties);
  if (names.length === 0) return false;
  const { listener } = splitProperty(name, names);
  if (listener !== null) return !names.includes(listener);
  const hasHttps = /^\s*https:/i.test(properties.get(HTTP_LISTENER_PROPERTY) ?? "");
  return !usesClass(name, controllerListeners(properties).listeners, hasHttps);
}

function refusalOf(key: string, value: string): string | null {
  if (CLASS_PROPERTIES.get(key)?.includes(value) === false) {
    return `Quorate cannot run the Java code ${value}. Remove the property if the cluster can do without it.`;
  }
  switch (key) {
    case "config.providers":
      return "only `quorate format` and `quorate controller` read config providers. Give the values directly.";
    case "delegation.token.master.key":
      return "use its current name, delegation.token.secret.key.";
    case "zookeeper.metadata.migration.enable":
      if (value.toLowerCase() === "false") return null;
      return "complete the migration from ZooKeeper with Apache controllers first.";
    default:
      return null;
  }
}
