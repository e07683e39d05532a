/**
 * The formats of key stores and trust stores, and the messages for mistakes in `ssl.*` properties.
 */

import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readJavaStore } from "../../../host/network/tls/java-store.ts";
import { Authority, openssl, pkcs12Store } from "../../harness/certificates.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { Events, exchange, openTls, startedFront, tlsClient } from "../../support/started-front.ts";

const folder = makeTestFolder("stores");
afterAll(folder.remove);
const root = new Authority(folder.path, "root");
const intermediate = new Authority(folder.path, "intermediate", root);
const server = intermediate.issue("server");
const client = intermediate.issue("client");
const PEM = root.properties(server);
const LEGACY = ["-provider", "legacy", "-provider", "default"];
const textOf = (path: string): string => readFileSync(path, "utf8");
const encryptedKey = (...how: string[]): string =>
  openssl([...how, "-in", server.keyPath, "-passout", "pass:secret"]);

function inline(key: string): Record<string, string> {
  return {
    ...root.properties(),
    "ssl.keystore.type": "PEM",
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": textOf(server.chainPath),
  };
}

async function expectMutualTls(properties: Record<string, string>): Promise<void> {
  const front = await startedFront({ ...properties, "ssl.client.auth": "required" });
  expect(await exchange(tlsClient(front.port, root.clientOptions(client)))).toBe("hello");
  expect(front.forwarded.map(({ header }) => header.principal)).toEqual(["User:CN=client"]);
  expect(front.events.all).toEqual([]);
}

test("inline PEM works without its line breaks, as a properties file delivers it", async () => {
  const properties = {
    ...inline(textOf(server.keyPath)),
    "ssl.truststore.location": "",
    "ssl.truststore.certificates": textOf(root.path),
  };
  const joined = Object.entries(properties).map(([name, text]) => [
    name,
    text.replaceAll("\n", " "),
  ]);
  await expectMutualTls(Object.fromEntries(joined));
});

test.each([
  ["PBES2", ["pkcs8", "-topk8"]],
  ["PBES1", ["pkcs8", "-topk8", "-v1", "PBE-SHA1-3DES"]],
  ["MD5 and DES", ["pkcs8", "-topk8", "-v1", "PBE-MD5-DES", ...LEGACY]],
  ["the traditional format", ["ec", "-aes256"]],
])("a PEM key that is encrypted with %s is read with ssl.key.password", async (_, how) => {
  await expectMutualTls({ ...inline(encryptedKey(...how)), "ssl.key.password": "secret" });
});

test("PKCS12 stores of openssl are read, also under the default type JKS", async () => {
  const trust = join(folder.path, "trust.p12");
  const files = ["-in", root.path, "-out", trust];
  openssl(["pkcs12", "-export", "-nokeys", ...files, "-passout", "pass:trust"]);
  await expectMutualTls({
    "ssl.keystore.location": pkcs12Store(intermediate.issue("ec"), "secret"),
    "ssl.keystore.password": "secret",
    "ssl.truststore.type": "PKCS12",
    "ssl.truststore.location": trust,
    "ssl.truststore.password": "trust",
  });
});

test("a PKCS12 store with an RSA key and the encryption of Java 8 is read", async () => {
  const rsa = intermediate.issue("rsa", { keyType: "rsa" });
  await expectMutualTls({
    ...root.properties(),
    "ssl.keystore.location": pkcs12Store(rsa, "secret", ["-legacy"]),
    "ssl.keystore.password": "secret",
  });
});

test("a PKCS12 store with an RSASSA-PSS key is read", async () => {
  const pss = intermediate.issue("pss", { keyType: "rsa-pss" });
  await expectMutualTls({
    ...root.properties(),
    "ssl.keystore.location": pkcs12Store(pss, "secret"),
    "ssl.keystore.password": "secret",
  });
});

test("a certificate in a PKCS12 store keeps an RSASSA-PSS signature with the default salt length", () => {
  const path = join(folder.path, "signed.pem");
  const pss = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:20"];
  const pem = openssl(["req", "-x509", "-nodes", "-subj", "/CN=a", "-keyout", "-", ...pss]);
  writeFileSync(path, pem);
  const store = pkcs12Store({ keyPath: path, chainPath: path, storePath: path }, "secret");
  const request = { isKeyStore: true, password: "secret", keyPassword: null };
  expect(readJavaStore({ ...request, bytes: readFileSync(store) })).toMatchObject({
    certificates: [new X509Certificate(pem).raw],
  });
});

test.each([[[]], [["-legacy"]]])(
  "a PKCS12 store with an empty password and the options %j is read",
  async (options) => {
    await expectMutualTls({
      ...root.properties(),
      "ssl.keystore.location": pkcs12Store(intermediate.issue("empty"), "", options),
      "ssl.keystore.password": "",
    });
  },
);

test("a PKCS12 trust store without encryption is read without its password", async () => {
  const trust = join(folder.path, "plain.p12");
  const files = ["-in", root.path, "-out", trust];
  openssl(["pkcs12", "-export", "-nokeys", "-certpbe", "NONE", ...files, "-passout", "pass:trust"]);
  await expectMutualTls({
    ...PEM,
    "ssl.truststore.type": "PKCS12",
    "ssl.truststore.location": trust,
  });
});

test("a trust store may contain only an intermediate authority, as in Java", async () => {
  await expectMutualTls(intermediate.properties(server));
});

test("a property with the prefix of the listener overrides the one without", async () => {
  await expectMutualTls({
    ...PEM,
    "ssl.keystore.location": "/missing",
    "listener.name.controller.ssl.keystore.location": server.storePath,
    "listener.name.other.ssl.keystore.type": "JCEKS",
  });
});

const p12 = pkcs12Store(server, "secret");
const mismatched = join(folder.path, "mismatched.pem");
writeFileSync(mismatched, textOf(client.keyPath) + textOf(server.chainPath));

test.each<[Record<string, string>, string]>([
  [{}, "ssl.keystore.location: the listener CONTROLLER needs a key store."],
  [
    { ...PEM, "listener.name.controller.ssl.truststore.location": "/missing" },
    "listener.name.controller.ssl.truststore.location: /missing does not exist.",
  ],
  [
    { "ssl.keystore.location": p12, "ssl.keystore.password": "wrong" },
    `ssl.keystore.password: wrong password for ${p12}.`,
  ],
  [
    { "ssl.keystore.location": p12 },
    "ssl.keystore.location: needs ssl.keystore.password, or ssl.keystore.type=PEM.",
  ],
  [
    { "ssl.keystore.location": server.storePath, "ssl.keystore.password": "secret" },
    `ssl.keystore.type: ${server.storePath} is a PEM file. Set the type PEM.`,
  ],
  [
    { ...inline(encryptedKey("pkcs8", "-topk8")), "ssl.key.password": "wrong" },
    "ssl.key.password: wrong password for the key in ssl.keystore.key.",
  ],
  [
    inline(encryptedKey("pkcs8", "-topk8")),
    "ssl.key.password: the key in ssl.keystore.key needs a password.",
  ],
  [
    {
      ...inline(encryptedKey("pkcs8", "-topk8", "-v1", "PBE-MD5-DES", ...LEGACY)),
      "ssl.key.password": "wrong",
    },
    "ssl.key.password: wrong password for the key in ssl.keystore.key.",
  ],
  [
    {
      ...inline(encryptedKey("pkcs8", "-topk8", "-v1", "PBE-SHA1-RC4-128", ...LEGACY)),
      "ssl.key.password": "secret",
    },
    "ssl.keystore.key and ssl.keystore.certificate.chain: its private key is encrypted with an obsolete cipher. Convert it with openssl pkcs8 -topk8 -provider legacy -provider default.",
  ],
  [
    { "ssl.keystore.location": p12, "ssl.keystore.password": "" },
    `ssl.keystore.password: ${p12} needs a password.`,
  ],
  [
    { ...PEM, "ssl.client.auth": "" },
    "ssl.client.auth: expected required, requested or none, not an empty value.",
  ],
  [
    { ...PEM, "ssl.keystore.location": mismatched },
    `ssl.keystore.location: cannot use ${mismatched}: the private key does not match the certificate.`,
  ],
  [
    { ...PEM, "ssl.keystore.location": server.chainPath },
    `ssl.keystore.location: cannot use ${server.chainPath}: it contains no private key.`,
  ],
  [
    { ...PEM, "ssl.truststore.location": server.keyPath },
    `ssl.truststore.location: cannot use ${server.keyPath}: it contains no certificate.`,
  ],
  [
    { ...PEM, "ssl.keystore.key": "key" },
    "ssl.keystore.key: needs ssl.keystore.certificate.chain.",
  ],
  [
    { ...PEM, "ssl.keystore.type": "PKCS11" },
    "ssl.keystore.type: expected JKS, PKCS12 or PEM, not PKCS11. Convert other stores with keytool -importkeystore.",
  ],
  [
    { ...PEM, "ssl.client.auth": "true" },
    "ssl.client.auth: expected required, requested or none, not true.",
  ],
  [
    { ...PEM, "ssl.enabled.protocols": "TLSv1.1" },
    "ssl.enabled.protocols: expected TLSv1.2 or TLSv1.3, not TLSv1.1.",
  ],
  [
    { ...PEM, "ssl.enabled.protocols": "TLSv1.2", "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256" },
    "ssl.cipher.suites: none of the suites is available with TLSv1.2.",
  ],
])("mistake %# is refused with the name of its property", async (properties, message) => {
  await expect(openTls(properties)).rejects.toThrow(new Error(message));
});

test("an expired certificate is reported once, and does not prevent the start", async () => {
  const { storePath } = root.issue("expired", { days: 0 });
  const events = new Events();
  const tls = await openTls({ ...PEM, "ssl.keystore.location": storePath }, "SSL", events);
  await tls.check();
  const expiry = new Date(tls.expiries()[0]!.expiryMs).toISOString();
  expect(events.reasons).toEqual([
    `ssl.keystore.location: cannot use ${storePath}: the certificate CN=expired has expired at ${expiry}.`,
  ]);
});
