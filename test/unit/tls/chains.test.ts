/** Which chains of certificates reach OpenSSL. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Duplex, PassThrough } from "node:stream";
import { afterAll, expect, test } from "vitest";
import { Authority, openssl } from "../../../harness/certificates.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { TrustedIssuers } from "../../../host/network/tls/trusted-issuers.ts";
import { closed, startedFront, tcpClient, tlsClient } from "../../support/started-front.ts";

const folder = makeTestFolder("chains");
afterAll(folder.remove);
const P256 = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"];
const NO_AUTHORITY = ["-addext", "basicConstraints=CA:FALSE"];
const UNTRUSTED = "its certificate is not signed by an authority in the trust store (CN=leaf)";
const ABOVE =
  "its chain continues above the trusted authority with an uncommon certificate, or with more than 4096 bytes";

interface Made {
  readonly raw: Buffer;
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
  const { raw } = new X509Certificate(readFileSync(path));
  return { raw, signer: ["-CA", path, "-CAkey", `${path}.key`] };
}

function failureOf(chain: readonly Made[], trusted: readonly Made[]): string | null {
  const issuers = new TrustedIssuers(trusted.map(({ raw }) => String(new X509Certificate(raw))));
  return issuers.failure(chain.map(({ raw }) => raw));
}

const root = make("root", null);
const middle = make("middle", root);
const leaf = make("leaf", middle, NO_AUTHORITY);
const broker = make("broker", root, NO_AUTHORITY);
const forged = make("middle", make("root", null));
const ownCurve = make("root", null, [], [...P256, "-pkeyopt", "ec_param_enc:explicit"]);
const published = make("root", null, ["-addext", "crlDistributionPoints=URI:http://localhost/crl"]);
const relative = make("root", null, ["-addext", "crlDistributionPoints=DER:30063004a002a100"]);
const large = make("root", null, ["-addext", `1.2.3=DER:${"00".repeat(4096)}`]);
const forgedText = Buffer.from(`\n${new X509Certificate(forged.raw)}`).toString("hex");
const carrier = make("middle", root, ["-addext", `1.2.3=DER:${forgedText}`]);

test.each<[string, Made[], Made[], string | null]>([
  ["up to the root", [leaf, middle], [root], null],
  ["with the root", [leaf, middle, root], [root], null],
  ["with a large root that is trusted", [leaf, middle, large], [root, large], null],
  ["with the root above a trusted intermediate", [leaf, middle, root], [middle], null],
  ["of one trusted certificate", [leaf], [leaf], null],
  ["of the second authority with a name", [leaf], [forged, middle], null],
  ["without its intermediate", [leaf], [root], UNTRUSTED],
  ["with the names of the authorities", [make("leaf", forged), forged], [root], UNTRUSTED],
  ["that ends with another's issuer", [make("leaf", forged), middle], [root], UNTRUSTED],
  ["whose issuer contains another in PEM", [make("leaf", forged), carrier], [root], UNTRUSTED],
  ["whose issuer is no authority", [make("leaf", broker), broker], [root], UNTRUSTED],
  ["with a large addition", [leaf, middle, large], [root], ABOVE],
  ["with an addition that has its own curve", [leaf, middle, ownCurve], [root], ABOVE],
  ["with an addition that names its revocation list", [middle, published], [middle], null],
  [
    "with an addition whose revocation list has a relative name",
    [middle, relative],
    [middle],
    ABOVE,
  ],
  ["of 11", Array(11).fill(root), [root], "it has sent more than 10 certificates"],
  [
    "that is cut off",
    [{ ...leaf, raw: leaf.raw.subarray(0, -1) }],
    [middle],
    "its certificate cannot be read: it is not encoded in DER",
  ],
])("the chain %s", (_, chain, trusted, failure) => {
  expect(failureOf(chain, trusted)).toBe(failure);
});

test("a name with an OID of more than 64 bytes is refused", () => {
  const config = join(folder.path, "long-oid.cnf");
  writeFileSync(config, `oid_section=oids\n[oids]\nlong=1.2${".1".repeat(64)}\n[req]\n`);
  const long = make("leaf/long=a", root, ["-config", config]);
  expect(failureOf([long], [root])).toBe("its certificate cannot be read: it has a malformed name");
});

test("the signatures of common authorities are verified", () => {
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
  const outcomes = (trusted: Made[]) => new Set(leaves.map((each) => failureOf([each], trusted)));
  expect(outcomes([rsa, edwards, restricted, root])).toEqual(new Set([null]));
  expect(outcomes([ownCurve])).toEqual(new Set([UNTRUSTED]));
});

function record(type: number, content: Uint8Array): Buffer {
  return Buffer.from([type, 3, 3, content.length >> 8, content.length & 255, ...content]);
}

function withLength(content: Uint8Array): Buffer {
  return Buffer.from([0, content.length >> 8, content.length & 255, ...content]);
}

const MESSAGE = Buffer.from([11, ...withLength(withLength(withLength(leaf.raw)))]);
const BYTES = [...MESSAGE].map((byte) => record(22, Buffer.of(byte)));

test.each<[string, Buffer[], string]>([
  ["in one record", [record(22, MESSAGE)], UNTRUSTED],
  [
    "that begins in records of one byte",
    [...BYTES.slice(0, 30), record(22, MESSAGE.subarray(30))],
    UNTRUSTED,
  ],
  ["in records of one byte", BYTES, "its handshake has more than 32 records"],
  [
    "that is repeated",
    [record(22, Buffer.concat([MESSAGE, MESSAGE]))],
    "TLS has failed (it has sent two chains)",
  ],
  [
    "with compression",
    [record(22, Buffer.of(25, 0, 0, 9))],
    "TLS has failed (its certificate is compressed)",
  ],
  ["as application data", [record(23, MESSAGE)], "TLS has failed (unexpected encrypted record)"],
])("a certificate %s is refused without the rest of the handshake", async (_, records, reason) => {
  const authority = new Authority(join(folder.path, "listener"));
  const properties = authority.properties(authority.issue("server"));
  const { port, events } = await startedFront({ ...properties, "ssl.client.auth": "required" });
  const sent = new PassThrough();
  const socket = Duplex.from({ readable: new PassThrough(), writable: sent });
  tlsClient(0, { socket, maxVersion: "TLSv1.2" });
  const [hello] = await once(sent, "data");
  const tcp = tcpClient(port);
  tcp.write(Buffer.concat([hello, ...records]));
  await closed(tcp);
  expect(events.reasons).toEqual([reason]);
});
