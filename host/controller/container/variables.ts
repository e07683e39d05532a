// The properties of a controller in a container, from the variables and the mounts of the image
// `apache/kafka`.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseProperties } from "../../../src/state/java/java-properties.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

const PREFIX = "KAFKA_";
const MOUNTED_FILE = "mnt/shared/config/server.properties";
const SECRETS = "etc/kafka/secrets";
const VOLUME = "var/lib/kafka/data";
const KAFKA_DEFAULT = "tmp/kafka-logs";
/** The variables of Kafka's scripts, its JVM and its logging. */
const NO_PROPERTY = /^KAFKA_(VERSION|(\w+_)?OPTS|(TOOLS_)?LOG4J_\w+|JMX_\w+)$/;
/** By the number of underscores. */
const SEPARATORS = ["", ".", "_", "-"];
/** Each of these names a file in `SECRETS`: a store, or one that contains a password. */
const SECRET_FILES: Readonly<Record<string, string>> = {
  "ssl.keystore.filename": "ssl.keystore.location",
  "ssl.truststore.filename": "ssl.truststore.location",
  "ssl.key.credentials": "ssl.key.password",
  "ssl.keystore.credentials": "ssl.keystore.password",
  "ssl.truststore.credentials": "ssl.truststore.password",
};

/**
 * Those of a mounted file, replaced by those of the variables, with the defaults of the image.
 * `root` is that of the file system.
 */
export function containerProperties(variables: Variables, root = "/"): Map<string, string> {
  const mounted = join(root, MOUNTED_FILE);
  const properties = new Map(
    parseProperties(existsSync(mounted) ? readFileSync(mounted, "latin1") : ""),
  );
  for (const [variable, text = ""] of Object.entries(variables)) {
    if (variable.startsWith(PREFIX) && !NO_PROPERTY.test(variable))
      properties.set(propertyName(variable), propertyValue(text));
  }
  resolveSecretFiles(properties, join(root, SECRETS));
  // Compose files set it to an empty text, because Apache's image has refused it for controllers.
  if (properties.get("advertised.listeners") === "") properties.delete("advertised.listeners");
  // A volume at Kafka's default can hold the log of an Apache controller, which must not be
  // overlooked.
  const folder = join(root, existsSync(join(root, KAFKA_DEFAULT)) ? KAFKA_DEFAULT : VOLUME);
  if (!properties.has("log.dirs") && !properties.has("log.dir"))
    properties.set("log.dirs", properties.get("metadata.log.dir") || folder);
  return properties;
}

function propertyName(variable: string): string {
  const name = variable.slice(PREFIX.length).toLowerCase();
  return name.replaceAll(/_{1,3}/g, ({ length }) => SEPARATORS[length] ?? "");
}

/**
 * Apache's image writes the text into a properties file, so its escapes apply. Several lines, as of
 * a key, stay as they are.
 */
function propertyValue(text: string): string {
  const parsed = parseProperties(`name=${text}`);
  return parsed.size === 1 ? (parsed.get("name") ?? "") : text;
}

function resolveSecretFiles(properties: Map<string, string>, folder: string): void {
  for (const [name, property] of Object.entries(SECRET_FILES)) {
    const file = properties.get(name);
    properties.delete(name);
    const path = join(folder, file ?? "");
    // Brokers and controllers often share variables, but not the mount.
    if (!file || properties.has(property) || !existsSync(path)) continue;
    const isStore = property.endsWith(".location");
    properties.set(property, isStore ? path : readFileSync(path, "utf8").replace(/\n+$/, ""));
  }
}
