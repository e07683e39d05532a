// Reads the file of `--command-config`: the security properties of a Kafka client, as Kafka's tools
// take them.

import {
  SECURITY_PROTOCOLS,
  usesSasl,
  usesTls,
} from "../../../src/controller/config/properties/listeners.ts";
import { parseJaasConfig } from "../../../src/protocol/sasl/jaas-config.ts";
import { isSaslMechanism, SASL_MECHANISMS } from "../../../src/protocol/sasl/mechanisms.ts";
import type { SaslLogin } from "../../../src/protocol/sasl/sasl-client.ts";
import type { Security } from "../../network/dialer/dialer.ts";
import { ListenerTls } from "../../network/tls/listener-tls.ts";
import type { WriteLine } from "../../output/write-event.ts";
import { readKafkaProperties } from "../../storage/text-files.ts";
import { resolveConfigProviders } from "../config-providers.ts";
import { readJaasEntry } from "../jaas-file.ts";

const JAAS_CONFIG = "sasl.jaas.config";

/** PLAINTEXT without a file. Rejects with an error that names the invalid property. */
export async function readSecurity(
  path: string | undefined,
  writeLine: WriteLine,
): Promise<Security> {
  const written = path === undefined ? new Map<string, string>() : readKafkaProperties(path);
  const text = resolveConfigProviders(written).get("security.protocol")?.trim() ?? "PLAINTEXT";
  const protocol = SECURITY_PROTOCOLS.find((name) => name === text.toUpperCase());
  if (protocol === undefined) {
    throw new Error(
      `Invalid security.protocol=${text}. Allowed: ${SECURITY_PROTOCOLS.join(", ")}.`,
    );
  }
  // SASL_SSL uses the properties `sasl.*` and `ssl.*`.
  const groups = protocol.toLowerCase().split("_");
  const isUsed = (name: string) => groups.some((group) => name.startsWith(`${group}.`));
  const given = resolveConfigProviders(written, isUsed);
  const login = usesSasl(protocol) ? loginOf(given) : null;
  if (!usesTls(protocol)) return { login, tls: null };
  // Drop the properties that only make sense for a server.
  const own = [...given].filter(([name]) => /^ssl\.(?!client\.auth|principal\.)/.test(name));
  const tls = await ListenerTls.open({
    listener: "client",
    isClient: true,
    protocol,
    writeLine,
    properties: Object.fromEntries(own),
  });
  return { login, tls };
}

function loginOf(properties: ReadonlyMap<string, string>): SaslLogin {
  const mechanism = properties.get("sasl.mechanism")?.trim() ?? "GSSAPI";
  if (!isSaslMechanism(mechanism)) {
    throw new Error(
      `Unsupported sasl.mechanism=${mechanism}. Allowed: ${SASL_MECHANISMS.join(", ")}.`,
    );
  }
  const text = properties.get(JAAS_CONFIG);
  const options =
    text === undefined
      ? readJaasEntry(["KafkaClient"], mechanism)
      : parseJaasConfig(text, JAAS_CONFIG).options;
  const username = options?.get("username");
  const password = options?.get("password");
  if (!username || !password)
    throw new Error(
      `${JAAS_CONFIG} must have the options username and password. If the property is not set, they are read from the KafkaClient entry of the JAAS file in KAFKA_OPTS.`,
    );
  const isTokenAuth = options?.get("tokenauth")?.toLowerCase() === "true";
  return { mechanism, username, password, isTokenAuth };
}
