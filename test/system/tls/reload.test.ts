/** A listener follows the files of its stores. */

import { X509Certificate } from "node:crypto";
import {
  copyFileSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ListenerTls } from "../../../host/network/tls/listener-tls.ts";
import { Authority } from "../../harness/certificates.ts";
import { testFolder } from "../../support/command.ts";
import { exchange, startedFront, tlsClient } from "../../support/started-front.ts";

async function servedName(port: number, authority: Authority): Promise<unknown> {
  const client = tlsClient(port, authority.clientOptions());
  await exchange(client);
  return client.getPeerCertificate().subject.CN;
}

/** A change takes two checks, and the third shows that nothing is repeated. */
async function checkThrice(tls: ListenerTls): Promise<void> {
  for (let left = 3; left > 0; left--) await tls.check();
}

test("a secret that Kubernetes swaps serves new connections, and open ones stay", async () => {
  const folder = testFolder();
  const old = new Authority(join(folder, "old"));
  const renewed = new Authority(join(folder, "new"));
  old.issue("server");
  const { chainPath } = renewed.issue("server", { subject: "/CN=renewed", days: 60 });
  symlinkSync("old", join(folder, "..data"));
  symlinkSync("..data/server.pem", join(folder, "server.pem"));
  const location = join(folder, "server.pem");
  const front = await startedFront({
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": location,
  });
  const open = tlsClient(front.port, old.clientOptions());
  await exchange(open);
  symlinkSync("new", join(folder, "..data_tmp"));
  renameSync(join(folder, "..data_tmp"), join(folder, "..data"));
  const expiry = new Date(new X509Certificate(readFileSync(chainPath)).validTo);
  const store = { listener: "CONTROLLER", store: "keystore" };
  await expect
    .poll(() => front.events.all)
    .toEqual([{ event: "certificates-reloaded", ...store, expiry: expiry.toISOString() }]);
  expect(await servedName(front.port, renewed)).toBe("renewed");
  expect(await exchange(open, "again")).toBe("again");
  expect(front.tls.expiries()).toEqual([{ ...store, expiryMs: expiry.getTime() }]);
});

test("an incomplete, missing or expired file is reported once, and the old certificate stays", async () => {
  const authority = new Authority(testFolder());
  const server = authority.issue("server");
  const path = server.storePath;
  const { tls, events, port } = await startedFront(authority.properties(server));
  tls.close();
  writeFileSync(path, "");
  await tls.check();
  copyFileSync(server.keyPath, path);
  await checkThrice(tls);
  rmSync(path);
  await checkThrice(tls);
  authority.issue("server", { subject: "/CN=expired", days: 0 });
  await checkThrice(tls);
  expect(events.reasons.map((reason) => reason?.replace(/at \S+Z/, "at T"))).toEqual(
    [
      `cannot use ${path}: it contains no certificate`,
      `${path} does not exist`,
      `cannot use ${path}: the certificate CN=expired has expired at T`,
    ].map((text) => `ssl.keystore.location: ${text}. The previous content stays in use.`),
  );
  expect(await servedName(port, authority)).toBe("server");
  authority.issue("server", { subject: "/CN=renewed" });
  await checkThrice(tls);
  expect(await servedName(port, authority)).toBe("renewed");
});

test("a client of an authority that has left the trust store cannot resume its session", async () => {
  const authority = new Authority(testFolder());
  const properties = authority.properties(authority.issue("server"));
  const { tls, port } = await startedFront({ ...properties, "ssl.client.auth": "required" });
  tls.close();
  const options = authority.clientOptions(authority.issue("client"));
  const first = tlsClient(port, options);
  await exchange(first);
  const second = tlsClient(port, { ...options, session: first.getSession() });
  expect([await exchange(second), second.isSessionReused()]).toEqual(["hello", false]);
  copyFileSync(new Authority(testFolder(), "other").path, authority.path);
  await checkThrice(tls);
  expect(await exchange(tlsClient(port, { ...options, session: second.getSession() }))).toBe(null);
});
