/** A listener never checks client certificates against the public authorities by default. */

import { expect, test } from "vitest";
import { Authority } from "../../harness/certificates.ts";
import { testFolder } from "../../support/command.ts";
import { openTls } from "../../support/started-front.ts";

function keyStore(): Record<string, string> {
  const { storePath } = new Authority(testFolder()).issue("server");
  return { "ssl.keystore.type": "PEM", "ssl.keystore.location": storePath };
}

test.each([
  ["SSL", "ssl.client.auth", "required"],
  ["SSL", "ssl.client.auth", "requested"],
  ["SASL_SSL", "listener.name.controller.ssl.client.auth", "required"],
  ["HTTPS", "quorate.http.ssl.client.auth", "required"],
] as const)("%s with %s=%s is refused without a trust store", async (protocol, name, value) => {
  await expect(openTls({ ...keyStore(), [name]: value }, protocol)).rejects.toThrow(
    /^ssl\.truststore\.location: the listener \w+ checks client certificates, so it needs a trust store/,
  );
});

test.each([
  ["SSL", "none"],
  ["HTTPS", "required"],
] as const)(
  "%s with ssl.client.auth=%s asks for no certificate, and needs no trust store",
  async (protocol, value) => {
    const tls = await openTls({ ...keyStore(), "ssl.client.auth": value }, protocol);
    expect(tls.serverOptions().requestCert).toBe(false);
  },
);
