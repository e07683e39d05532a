/** The properties `ssl.*`, and the content of the stores. */

import { readFileSync } from "node:fs";
import { Authority, openssl, pkcs12Store } from "../../harness/certificates.ts";
import { javaOnlyChains } from "../../support/java-only-chains.ts";
import type { Client, Configuration, Place, Row } from "./row.ts";

type Changes = NonNullable<Configuration["properties"]>;

/**
 * A listener that requires certificates, with one client that has a certificate and one that has
 * none.
 */
function mutualTls({ folder }: Place) {
  const authority = new Authority(`${folder}/certificates`);
  const node = authority.issue("node");
  const client = (storePath?: string): Client => ({
    properties: {
      "security.protocol": "SSL",
      ...authority.properties(storePath === undefined ? undefined : { ...node, storePath }),
    },
  });
  const configure = (
    changes: Changes,
    clients = [client(node.storePath), client()],
  ): Configuration => ({
    properties: {
      "listener.security.protocol.map": "CONTROLLER:SSL",
      "ssl.client.auth": "required",
      ...authority.properties(node),
      ...changes,
    },
    clients,
  });
  return { authority, node, client, configure };
}

export const TLS_ROWS: readonly Row[] = [
  {
    title: "a key store that does not exist",
    apache: "refused",
    configure: ({ folder }) => ({
      properties: {
        "listener.security.protocol.map": "CONTROLLER:SSL",
        "ssl.keystore.location": `${folder}/missing.jks`,
        "ssl.keystore.password": "secret",
      },
    }),
  },
  {
    title:
      "empty values for the passwords of a PKCS12 store, versions, suites and the check of host names",
    apache: ["served", "closed"],
    configure(place) {
      const { node, configure } = mutualTls(place);
      return configure({
        "ssl.keystore.type": "pkcs12",
        "ssl.keystore.location": pkcs12Store(node, "", ["-legacy"]),
        "ssl.keystore.password": "",
        "ssl.key.password": "",
        "ssl.enabled.protocols": "",
        "ssl.cipher.suites": "",
        "ssl.endpoint.identification.algorithm": "",
      });
    },
  },
  {
    title: "an empty ssl.client.auth",
    apache: "refused",
    configure: (place) => mutualTls(place).configure({ "ssl.client.auth": "" }),
  },
  {
    title: "an empty ssl.client.auth with the prefix of the listener",
    apache: "refused",
    configure: (place) =>
      mutualTls(place).configure({ "listener.name.controller.ssl.client.auth": "" }),
  },
  {
    title: "an empty location of the trust store",
    apache: "refused",
    configure: (place) => mutualTls(place).configure({ "ssl.truststore.location": "" }),
  },
  {
    title: "an empty password for a PEM store",
    apache: "refused",
    difference: {
      quorate: ["served", "closed"],
      subject: "an empty `ssl.*` property that the store does not need",
    },
    configure: (place) => mutualTls(place).configure({ "ssl.keystore.password": "" }),
  },
  {
    title: "a key that is encrypted with MD5 and DES, and a mapping rule with a POSIX class",
    apache: ["served", "closed"],
    configure(place) {
      const { authority, node, client, configure } = mutualTls(place);
      const key = openssl([
        ...["pkcs8", "-topk8", "-v1", "PBE-MD5-DES", "-provider", "legacy", "-provider", "default"],
        ...["-in", node.keyPath, "-passout", "pass:secret"],
      ]);
      const changes = {
        "ssl.keystore.location": place.write("des.pem", key + readFileSync(node.chainPath, "utf8")),
        "ssl.key.password": "secret",
        "ssl.principal.mapping.rules": "RULE:^CN=(\\p{Alnum}+)$/$1/",
      };
      return configure(changes, [client(node.storePath), client(authority.issue("a-b").storePath)]);
    },
  },
  {
    title: "the certificates of clients that only Java accepts",
    difference: {
      quorate: ["served", "closed", "closed", "closed", "closed", "closed"],
      subject: "certificates that OpenSSL refuses",
    },
    configure(place) {
      const { authority, node, client, configure } = mutualTls(place);
      // Java's client does not offer a certificate whose issuer the server does not name.
      const { pinned: _, ...offered } = javaOnlyChains(place.folder);
      const chains = Object.values(offered);
      const trusted =
        readFileSync(authority.path, "utf8") + chains.map((one) => one.trusted).join("");
      return configure(
        { "ssl.truststore.location": place.write("trusted.pem", trusted) },
        [node, ...chains].map(({ storePath }) => client(storePath)),
      );
    },
  },
];
