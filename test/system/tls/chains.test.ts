/** Which chains of certificates a listener accepts from its clients. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Authority, openssl } from "../../harness/certificates.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { exchange, startedFront, tlsClient } from "../../support/started-front.ts";

const folder = makeTestFolder("chains");
afterAll(folder.remove);
const P256 = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"];
const NO_AUTHORITY = ["-addext", "basicConstraints=CA:FALSE"];
const UNTRUSTED = "its certificate is not signed by an authority in the trust store";
const WRONG_USE =
  "the extended key usage of its certificate or of one of its authorities does not allow this use";
const authority = new Authority(join(folder.path, "listener"));
const SERVER = authority.properties(authority.issue("server"));

interface Made {
  readonly pem: string;
  readonly key: string;
  /** The arguments with which it signs. */
  readonly signer: readonly string[];
}

let madeCount = 0;

function make(name: string, issuer: Made | null, extra: readonly string[] = [], key = P256): Made {
  const path = join(folder.path, `${madeCount++}`);
  const files = ["-nodes", "-keyout", `${path}.key`, "-out", path];
  openssl([
    "req",
    "-x509",
    ...key,
    ...files,
    "-subj",
    `/CN=${name}`,
    ...(issuer?.signer ?? []),
    ...extra,
  ]);
  return {
    pem: readFileSync(path, "utf8"),
    key: readFileSync(`${path}.key`, "utf8"),
    signer: ["-CA", path, "-CAkey", `${path}.key`],
  };
}

const pemOf = (certificates: readonly Made[]): string =>
  certificates.map(({ pem }) => pem).join("");

function listenerFor(trusted: readonly Made[], clientAuth = "required") {
  const path = join(folder.path, `${madeCount++}`);
  writeFileSync(path, pemOf(trusted));
  return startedFront({
    ...SERVER,
    "ssl.truststore.location": path,
    "ssl.client.auth": clientAuth,
  });
}

/** The logged reason for refusing a client; null if it reaches workerd with a principal. */
async function failureOf(chain: readonly Made[], trusted: readonly Made[], clientAuth?: string) {
  const { port, events, forwarded } = await listenerFor(trusted, clientAuth);
  const client = tlsClient(port, {
    ...authority.clientOptions(),
    cert: pemOf(chain),
    key: chain[0]!.key,
  });
  if ((await exchange(client)) !== null) return forwarded[0]!.header.principal ? null : "anonymous";
  await expect.poll(() => events.all.at(-1)?.event).toBe("handshake-failed");
  expect(forwarded).toEqual([]);
  return events.reasons.at(-1);
}

const root = make("root", null);
const middle = make("middle", root);
const leaf = make("leaf", middle, NO_AUTHORITY);
const broker = make("broker", root, NO_AUTHORITY);
const forged = make("middle", make("root", null));
const selfSigned = make("leaf", null, NO_AUTHORITY);
const large = make("root", null, ["-addext", `1.2.3=DER:${"00".repeat(4096)}`]);
const forServers = make("servers", root, ["-addext", "extendedKeyUsage=serverAuth"]);
const forClients = make("clients", root, ["-addext", "extendedKeyUsage=clientAuth"]);
const forMail = make("mail", root, ["-addext", "extendedKeyUsage=emailProtection"]);
const forgedText = Buffer.from(`\n${forged.pem}`).toString("hex");
const carrier = make("middle", root, ["-addext", `1.2.3=DER:${forgedText}`]);

test.each<[string, Made[], Made[], string | null]>([
  ["up to the root", [leaf, middle], [root], null],
  ["with the root", [leaf, middle, root], [root], null],
  ["with a large root that is trusted", [leaf, middle, large], [root, large], null],
  ["with the root above a trusted intermediate", [leaf, middle, root], [middle], null],
  ["of one trusted, self-signed certificate", [selfSigned], [selfSigned], null],
  ["in the wrong order", [leaf, root, middle], [root], null],
  ["of one self-signed certificate", [selfSigned], [root], UNTRUSTED],
  ["beside a trusted intermediate", [broker, root], [middle], UNTRUSTED],
  [
    "for servers below a trusted intermediate",
    [make("leaf", middle, ["-addext", "extendedKeyUsage=serverAuth"])],
    [middle],
    WRONG_USE,
  ],
  ["of a trusted intermediate for clients", [make("leaf", forClients)], [forClients], null],
  ["of a trusted intermediate for servers", [make("leaf", forServers)], [forServers], WRONG_USE],
  ["of a trusted intermediate for mail", [make("leaf", forMail)], [forMail], WRONG_USE],
  [
    "of an intermediate for servers that is trusted with its root",
    [make("leaf", forServers)],
    [forServers, root],
    WRONG_USE,
  ],
  ["of the second authority with a name", [leaf], [forged, middle], null],
  ["without its intermediate", [leaf], [root], UNTRUSTED],
  ["with the names of the authorities", [make("leaf", forged), forged], [root], UNTRUSTED],
  ["that ends with another's issuer", [make("leaf", forged), middle], [root], UNTRUSTED],
  ["whose issuer contains another in PEM", [make("leaf", forged), carrier], [root], UNTRUSTED],
  ["whose issuer is no authority", [make("leaf", broker), broker], [root], WRONG_USE],
  ["whose trusted issuer is no authority", [make("leaf", broker)], [broker], WRONG_USE],
])("the chain %s", async (_, chain, trusted, failure) => {
  expect(await failureOf(chain, trusted)).toBe(failure);
  expect(await failureOf(chain, trusted, "requested")).toBe(failure);
});

test("a trusted client certificate without its authority causes a warning", async () => {
  expect((await listenerFor([leaf, selfSigned, broker, root])).events.reasons).toEqual([
    "The trust store has the certificate CN=leaf, but not its authority. Add the authority if a client uses this certificate.",
  ]);
});

test("a client with 150 long host names and two RSA issuers is accepted", async () => {
  const key = ["-newkey", "rsa:2048"];
  const top = make("root", null, [], key);
  const issuer = make("middle", top, [], key);
  const hosts = Array.from(
    { length: 150 },
    (_, i) => `DNS:${`${i}.example.com`.padStart(70, "a")}`,
  );
  const client = make("leaf", issuer, ["-addext", `subjectAltName=${hosts}`], key);
  expect(await failureOf([client, issuer, top], [top])).toBe(null);
});

test("a name with an OID of more than 64 bytes is refused", async () => {
  const config = join(folder.path, "long-oid.cnf");
  writeFileSync(config, `oid_section=oids\n[oids]\nlong=1.2${".1".repeat(64)}\n[req]\n`);
  const long = make("leaf/long=a", root, ["-config", config]);
  expect(await failureOf([long], [root])).toBe("it has a malformed name");
});

test("the signatures of common authorities are verified", async () => {
  const rsa = make("root", null, [], ["-newkey", "rsa:2048"]);
  const edwards = make("root", null, [], ["-newkey", "ed25519"]);
  const hashOnly = ["-newkey", "rsa-pss", "-pkeyopt", "rsa_pss_keygen_md:sha256"];
  const restricted = make("root", null, [], hashOnly);
  const pss = ["-sigopt", "rsa_padding_mode:pss"];
  const leaves = [
    ...["-sha256", "-sha384", "-sha512"].flatMap((hash) => [
      make("leaf", rsa, [hash]),
      make("leaf", rsa, [hash, ...pss]),
      make("leaf", root, [hash]),
    ]),
    make("leaf", edwards),
    make("leaf", restricted),
  ];
  for (const each of leaves) {
    expect(await failureOf([each], [rsa, edwards, restricted, root])).toBe(null);
    expect(await failureOf([each], [large])).toBe(UNTRUSTED);
  }
});
