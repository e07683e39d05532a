// Builds a controller's properties from a container's environment variables and mounted files,
// following the conventions of the `apache/kafka` image.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseProperties } from "../../../src/state/java/java-properties.ts";
import { readKafkaProperties, readTextFile } from "../../storage/text-files.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

const PREFIX = "KAFKA_";
const MOUNTED_FILE = "mnt/shared/config/server.properties";
const SECRETS = "etc/kafka/secrets";
const VOLUME = "var/lib/kafka/data";
const KAFKA_DEFAULT = "tmp/kafka-logs";
/** The variables of Kafka's scripts, its JVM and its logging. */
const NO_PROPERTY = /^KAFKA_(VERSION|(\w+_)?OPTS|(TOOLS_)?LOG4J_\w+|JMX_\w+)$/;
/** In a variable's name, one underscore stands for ".", two for "_" and three for "-". */
const SEPARATORS = ["", ".", "_", "-"];
/**
 * Each key is a setting that names a file in `SECRETS`. Its value is the Kafka property that gets
 * the file's path (for a store) or content (for a password).
 */
const SECRET_FILES: Readonly<Record<string, string>> = {
  "ssl.keystore.filename": "ssl.keystore.location",
  "ssl.truststore.filename": "ssl.truststore.location",
  "ssl.key.credentials": "ssl.key.password",
  "ssl.keystore.credentials": "ssl.keystore.password",
  "ssl.truststore.credentials": "ssl.truststore.password",
};

/**
 * Merges the mounted server.properties, the KAFKA_ variables, which override it, and the image's
 * defaults. Paths are resolved under `root`.
 */
export function containerProperties(variables: Variables, root = "/"): Map<string, string> {
  const mounted = join(root, MOUNTED_FILE);
  const properties = existsSync(mounted) ? readKafkaProperties(mounted) : new Map<string, string>();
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
 * Applies the escapes of a properties file, because Apache's image writes each value into such a
 * file. A value with several lines, such as a PEM key, is left unchanged.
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
    properties.set(property, isStore ? path : readTextFile(path).replace(/[\r\n]+$/, ""));
  }
}
