/** Stores as Java's keytool writes them, and subjects as Java prints them. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Authority, keytool, pkcs12Store } from "../../harness/certificates.ts";
import { jdkProgram } from "../../harness/kafka/jvm.ts";
import { SUBJECTS } from "../../support/certificate-subjects.ts";
import { testFolder } from "../../support/command.ts";
import { exchange, openTls, startedFront, tlsClient } from "../../support/started-front.ts";

test.each([
  ["JKS", "ec", "key-secret"],
  ["JKS", "rsa", "key-secret"],
  ["JKS", "ed25519", "key-secret"],
  ["PKCS12", "rsa", "secret"],
] as const)("%s stores of keytool with an %s key are read", async (type, keyType, keyPassword) => {
  const folder = testFolder();
  const servers = new Authority(folder, "servers");
  const clients = new Authority(folder, "clients");
  const server = new Authority(folder, "intermediate", servers).issue("server", { keyType });
  const source = pkcs12Store(server, "source", ["-name", "server", "-certfile", servers.path]);
  const store = join(folder, "store");
  keytool([
    ...["-importkeystore", "-srckeystore", source, "-srcstorepass", "source", "-alias", "server"],
    ...["-destkeystore", store, "-deststoretype", type, "-deststorepass", "secret"],
    ...["-destkeypass", keyPassword],
  ]);
  keytool([
    "-importcert",
    "-noprompt",
    "-file",
    clients.path,
    "-keystore",
    store,
    "-storepass",
    "secret",
  ]);
  const properties = {
    "ssl.keystore.location": store,
    "ssl.keystore.password": "secret",
    "ssl.key.password": keyPassword,
    "ssl.truststore.location": store,
    ...(type === "PKCS12" && { "ssl.truststore.password": "secret" }),
    "ssl.client.auth": "required",
  };
  const { port } = await startedFront(properties);
  const connect = (issuer: Authority) =>
    exchange(tlsClient(port, servers.clientOptions(issuer.issue("client"))));
  expect(await connect(clients)).toBe("hello");
  // The issuers of a key are in the store, but they are not trusted.
  expect(await connect(servers)).toBe(null);
  await expect(openTls({ ...properties, "ssl.keystore.password": "wrong" })).rejects.toThrow(
    `ssl.keystore.password: wrong password for ${store}.`,
  );
  if (type !== "JKS") return;
  await expect(openTls({ ...properties, "ssl.key.password": "wrong" })).rejects.toThrow(
    `ssl.key.password: wrong password for the key in ${store}.`,
  );
});

const PRINT_SUBJECTS = `import java.io.*;
import java.security.cert.*;
class Subjects {
  public static void main(String[] paths) throws Exception {
    for (String path : paths) {
      var certificate = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream(path));
      System.out.writeBytes((certificate.getSubjectX500Principal().getName() + "\\n").getBytes("UTF-8"));
    }
  }
}`;

test("Java prints the subjects that the unit tests expect", () => {
  const folder = testFolder();
  const authority = new Authority(folder);
  const paths = SUBJECTS.map(
    ([subject], index) => authority.issue(`${index}`, { subject }).chainPath,
  );
  const source = join(folder, "Subjects.java");
  writeFileSync(source, PRINT_SUBJECTS);
  const printed = execFileSync(jdkProgram("java"), ["-XX:TieredStopAtLevel=1", source, ...paths]);
  expect(String(printed)).toBe(SUBJECTS.map(([, name]) => `${name}\n`).join(""));
});
