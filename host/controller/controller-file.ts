// Reads the properties file of a controller, and adds the defaults of a host that listens on the
// network.

import { hostname } from "node:os";
import { resolve } from "node:path";
import { isLoopback } from "../../src/base/ip-address.ts";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import { ADMIN_PRINCIPAL, superUsersProblem } from "../../src/controller/config/administrator.ts";
import {
  type ControllerConfig,
  controllerConfig,
  WITHOUT_AUTHORIZER,
} from "../../src/controller/config/controller-config.ts";
import type { Properties } from "../../src/controller/config/properties/listeners.ts";
import {
  type Address,
  HTTP_LISTENER_PROPERTY,
  type NodeConfig,
  nodeConfig,
} from "../../src/controller/config/properties/node-config.ts";
import { hasEffect } from "../../src/controller/config/properties/property-readers.ts";
import { missingJaasWarnings } from "../../src/controller/config/properties/sasl-config.ts";
import { VOTER_PRINCIPALS_PROPERTY } from "../../src/controller/config/properties/voter-principals.ts";
import { isSameAddress } from "../../src/raft/membership/peer-endpoints.ts";
import {
  ADDRESS_HEADER,
  AUTHENTICATION_REQUIRED,
  isLoopbackName,
} from "../../workers/gateway/auth/access.ts";
import { CLIENT_ADDRESS_HEADER } from "../../workers/gateway/http/front-headers.ts";
import { TlsProperties } from "../network/tls/tls-properties.ts";
import { reportIgnoredProperties } from "../output/ignored-properties.ts";
import { META_PROPERTIES, readFormattedDirectories } from "../storage/data/meta-properties.ts";
import { readFormatDocument, refuseApacheDirectory } from "../storage/data/metadata-directory.ts";
import { formerVoterProblem } from "../storage/data/replacement.ts";
import { localProperties } from "../storage/secrets/local-access.ts";
import {
  DELEGATION_SECRET_PROPERTY,
  secretFromEnvironment,
} from "../storage/secrets/secret-sources.ts";
import { readKafkaProperties } from "../storage/text-files.ts";
import { resolveConfigProviders } from "./config-providers.ts";
import { withJaasFile } from "./jaas-file.ts";

export interface ControllerFile {
  /**
   * The file's properties, together with the overrides, the host's defaults and resolved secrets.
   */
  readonly properties: Readonly<Record<string, string>>;
  /** Every advertised listener has a host. */
  readonly node: NodeConfig;
  readonly config: ControllerConfig;
  /**
   * The names of the listeners that were advertised without a host. They use the machine's short
   * name until `advertisedProperties` resolves its full name.
   */
  readonly unnamedListeners: readonly string[];
  /** The absolute path of metadata.log.dir. */
  readonly metadataDirectory: string;
  /** The metadata directory and the directories in log.dirs, sorted. */
  readonly directories: readonly string[];
  /**
   * Whether the HTTP API requires the local token (`local-token.ts`) in the place of access tokens.
   */
  readonly needsLocalToken: boolean;
  /** Warnings about listeners that are on the network without full protection. */
  readonly networkWarnings: readonly string[];
  /** All warnings to log at startup, including `networkWarnings`. */
  readonly warnings: readonly string[];
}

/** `overrides` are `name=value`. Throws an error that names the invalid property. */
export function readControllerFile(
  path: string,
  overrides: readonly string[] = [],
): ControllerFile {
  const replaced = overrides.filter((text) => text !== "").map(parseOverride);
  return controllerFileOf(new Map([...readKafkaProperties(path), ...replaced]));
}

/** Like `readControllerFile`, for properties that are already parsed. */
export function controllerFileOf(written: Properties): ControllerFile {
  const given = withExternalValues(written);
  const secret = secretFromEnvironment("DELEGATION_TOKEN_SECRET_KEY");
  if (secret !== undefined) given.set(DELEGATION_SECRET_PROPERTY, secret);
  const { httpListener, advertisedListeners } = nodeConfig(given);
  const isLocal = isLoopbackName(httpListener.host);
  const advertised = advertisedListeners.map(({ name, host, port }) =>
    listenerText({ name, host: host || hostname(), port }),
  );
  const properties = localProperties({
    [AUTHENTICATION_REQUIRED]: String(!isLocal),
    [ADDRESS_HEADER]: CLIENT_ADDRESS_HEADER,
    ...Object.fromEntries(given),
    "advertised.listeners": advertised.join(),
  });
  const node = nodeConfig(new Map(Object.entries(properties)));
  const config = controllerConfig(properties);
  if (!isLocal && !config.httpAuthenticationRequired) {
    throw new Error(
      `Invalid ${AUTHENTICATION_REQUIRED}=false: ${HTTP_LISTENER_PROPERTY} needs access tokens unless its host is 127.0.0.1, [::1] or localhost.`,
    );
  }
  const problem = superUsersProblem(config, ADMIN_PRINCIPAL);
  if (problem !== null) throw new Error(problem);
  const exposures = networkWarnings(node, config, properties);
  const warnings = [...exposures, ...missingJaasWarnings(given)];
  if (!config.authorizerEnabled && node.listeners.some(({ host }) => !isLoopback(host)))
    warnings.push(`authorizer.class.name is not set. ${WITHOUT_AUTHORIZER}`);
  reportIgnoredProperties(given, node, (line) => warnings.push(line));
  const directories = [node.metadataLogDir, ...node.logDirs].map((one) => resolve(one));
  const isSecured =
    config.authorizerEnabled ||
    node.listeners.some(({ securityProtocol }) => securityProtocol !== "PLAINTEXT");
  return {
    properties,
    node,
    config,
    unnamedListeners: advertisedListeners.filter(({ host }) => host === "").map(({ name }) => name),
    metadataDirectory: resolve(node.metadataLogDir),
    directories: [...new Set(directories)].sort(),
    needsLocalToken: isLocal && isSecured && !given.has(AUTHENTICATION_REQUIRED),
    networkWarnings: exposures,
    warnings,
  };
}

/**
 * Adds the values of the config providers and of the JAAS file. Throws if the controller needs one
 * that is missing.
 */
function withExternalValues(written: Properties): Map<string, string> {
  // Resolve twice. The listeners decide which properties are required, but can contain variables.
  const node = nodeConfig(resolveConfigProviders(written));
  return withJaasFile(resolveConfigProviders(written, (name) => hasEffect(written, name, node)));
}

/**
 * The format document in the metadata directory. Throws unless a Quorate controller with these
 * properties may start from it.
 */
export function readDocument({
  metadataDirectory,
  directories,
  node,
}: ControllerFile): FormatDocument {
  const problem = formerVoterProblem(metadataDirectory);
  if (problem !== null) throw new Error(problem);
  refuseApacheDirectory(metadataDirectory);
  const meta = readFormattedDirectories(directories, node).get(metadataDirectory);
  if (meta === undefined) {
    throw new Error(
      `No readable ${META_PROPERTIES} found in ${metadataDirectory}. Check that its disk is mounted. For a new controller, run \`quorate format\`. If the disk is lost, see docs/operating/voters.md#replace-a-lost-controller.`,
    );
  }
  return readFormatDocument(metadataDirectory, meta);
}

/** Warns if a static voter's advertised address differs from controller.quorum.voters. */
export function addressWarnings({ node }: ControllerFile): string[] {
  const [advertised] = node.advertisedListeners;
  const voter = node.voters.find(({ id }) => id === node.nodeId);
  if (voter === undefined || isSameAddress(advertised, voter)) return [];
  return [
    `Voter ${node.nodeId} advertises ${addressText(advertised)}, but has the address ${addressText(voter)} in controller.quorum.voters. Brokers and other controllers use both addresses. If either is unreachable, correct controller.quorum.voters or advertised.listeners.`,
  ];
}

/** `NAME://host:port`. */
export function listenerText(listener: Address & { readonly name: string }): string {
  return `${listener.name}://${addressText(listener)}`;
}

/** `host:port`, with brackets around an IPv6 address. */
export function addressText({ host, port }: Address): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

function parseOverride(text: string): [string, string] {
  const [, name, value = ""] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (name === undefined) throw new Error("Invalid --override. Expected name=value.");
  return [name, value];
}

function networkWarnings(
  { listeners, httpListener }: NodeConfig,
  { voterPrincipals }: ControllerConfig,
  properties: Readonly<Record<string, string>>,
): string[] {
  const warnings: string[] = [];
  const exposed = listeners.filter(({ host }) => !isLoopback(host));
  for (const { name, securityProtocol, ...address } of exposed) {
    const start = `The listener ${name} at ${addressText(address)} uses ${securityProtocol} on a network address.`;
    if (securityProtocol === "PLAINTEXT") {
      warnings.push(
        `${start} Any client that reaches it can change the metadata and act as a voter. Use SASL_SSL, or SSL with ssl.client.auth=required.`,
      );
    } else if (securityProtocol === "SASL_PLAINTEXT") {
      warnings.push(`${start} Its traffic is not encrypted. Use SASL_SSL.`);
    } else if (
      securityProtocol === "SSL" &&
      new TlsProperties(properties, name, "SSL").clientAuth() !== "required"
    ) {
      warnings.push(
        `${start} It accepts clients without a certificate as User:ANONYMOUS. Set ssl.client.auth=required.`,
      );
    }
  }
  if (
    voterPrincipals.size === 0 &&
    exposed.some(({ securityProtocol }) => securityProtocol !== "PLAINTEXT")
  ) {
    warnings.push(
      `${VOTER_PRINCIPALS_PROPERTY} is not set. Anyone with a broker's credentials can act as a voter, and forge votes and acknowledgements.`,
    );
  }
  if (httpListener.protocol !== "https" && !isLoopback(httpListener.host)) {
    warnings.push(
      `${HTTP_LISTENER_PROPERTY} uses http on a network address. Access tokens are not encrypted. Use https.`,
    );
  }
  return warnings;
}
