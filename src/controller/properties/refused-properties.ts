/** The properties with which a controller does not start, because ignoring them would remove a protection. */

import { trimJava } from "../../state/java/java-text.ts";
import { controllerListenerNames, type Properties, splitProperty } from "./listeners.ts";
import { HTTPS_PREFIX } from "./node-config.ts";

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

/** Throws a RangeError for the first property that is refused. An empty value counts as unset. */
export function refuseUnsupported(properties: Properties): void {
  const listeners = controllerListenerNames(properties);
  for (const [name, text] of properties) {
    const { listener, key } = splitProperty(name.replace(HTTPS_PREFIX, ""));
    const value = trimJava(text);
    // A file that brokers share has their listeners too.
    const isOfBroker = listener !== null && listeners.length > 0 && !listeners.includes(listener);
    const reason = value === "" || isOfBroker ? null : refusalOf(key, value);
    if (reason !== null) throw new RangeError(`Unsupported property ${name}: ${reason}`);
  }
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
