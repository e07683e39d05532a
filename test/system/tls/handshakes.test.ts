/** Which clients a listener accepts, as which principal, and what it reports about the others. */

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, createServer } from "node:tls";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { tlsFailure } from "../../../host/network/tls/tls-failures.ts";
import { Authority } from "../../harness/certificates.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import {
  closed,
  exchange,
  openTls,
  startedFront,
  tcpClient,
  tlsClient,
} from "../../support/started-front.ts";

const folder = makeTestFolder("handshakes");
afterAll(folder.remove);
const authority = new Authority(folder.path);
const stranger = new Authority(folder.path, "stranger");
const SERVER = authority.properties(authority.issue("server"));
const REQUIRED = { ...SERVER, "ssl.client.auth": "required" };
const ANONYMOUS = authority.clientOptions();
const CLIENT = authority.clientOptions(authority.issue("client", { subject: "/O=Example/CN=a" }));
const FOREIGN = { ...stranger.clientOptions(stranger.issue("foreign")), ...ANONYMOUS };
const EXPIRED = authority.clientOptions(authority.issue("expired", { days: 0 }));
const LONG = authority.clientOptions(authority.issue("long", { subject: "/O=a".repeat(350) }));
/** OpenSSL prints no OID of more than 586 bytes, which Node must survive. */
const ODD_USAGE = { extensions: [`extendedKeyUsage=clientAuth,1.2${".1".repeat(600)}`] };
const ODD_FOREIGN = { ...stranger.clientOptions(stranger.issue("odder", ODD_USAGE)), ...ANONYMOUS };
const padded = (bytes: number) =>
  authority.clientOptions(
    authority.issue("padded", { extensions: [`1.2.3=DER:${"00".repeat(bytes)}`] }),
  );
const UNTRUSTED = "its certificate is not signed by an authority in the trust store";
const NO_CERTIFICATE =
  "it has sent no certificate, or has none from an authority in the trust store";

test.each<[string, Record<string, string>, ConnectionOptions, string | null]>([
  ["required", {}, CLIENT, "User:CN=a,O=Example"],
  ["required", { "ssl.principal.mapping.rules": "RULE:CN=(.*),O=.*/$1/U" }, CLIENT, "User:A"],
  ["required", {}, { ...CLIENT, maxVersion: "TLSv1.2" }, "User:CN=a,O=Example"],
  ["required", {}, { ...CLIENT, ciphers: "TLS_AES_128_GCM_SHA256" }, "User:CN=a,O=Example"],
  ["required", {}, { ...CLIENT, ciphers: "TLS_CHACHA20_POLY1305_SHA256" }, "User:CN=a,O=Example"],
  // The server asks for another key share.
  ["required", {}, { ...CLIENT, ecdhCurve: "ffdhe8192:P-384" }, "User:CN=a,O=Example"],
  ["required", {}, padded(30_000), "User:CN=padded"],
  ["requested", {}, CLIENT, "User:CN=a,O=Example"],
  ["requested", {}, ANONYMOUS, null],
  ["requested", {}, { ...ANONYMOUS, maxVersion: "TLSv1.2" }, null],
  ["none", {}, CLIENT, null],
])(
  "with ssl.client.auth=%s, client %# reaches workerd with its principal",
  async (clientAuth, more, client, principal) => {
    const front = await startedFront({ ...SERVER, "ssl.client.auth": clientAuth, ...more });
    expect(await exchange(tlsClient(front.port, client))).toBe("hello");
    expect(front.forwarded.map(({ header }) => header)).toEqual([
      { listener: "CONTROLLER", host: "127.0.0.1", principal },
    ]);
  },
);

test.each<[string, Record<string, string>, ConnectionOptions]>([
  [NO_CERTIFICATE, {}, ANONYMOUS],
  [NO_CERTIFICATE, {}, { ...ANONYMOUS, maxVersion: "TLSv1.2" }],
  [UNTRUSTED, {}, FOREIGN],
  [UNTRUSTED, { "ssl.client.auth": "requested" }, FOREIGN],
  [UNTRUSTED, {}, { ...FOREIGN, maxVersion: "TLSv1.2" }],
  [UNTRUSTED, {}, ODD_FOREIGN],
  [UNTRUSTED, { "ssl.client.auth": "requested" }, ODD_FOREIGN],
  [
    "TLS has failed (excessive message size)",
    {},
    { ...CLIENT, cert: CLIENT.cert + padded(30_000).cert!.repeat(4) },
  ],
  ["its certificate or one of its authorities has expired", {}, EXPIRED],
  ["it has a name of more than 4096 bytes", {}, LONG],
  [
    "no rule of ssl.principal.mapping.rules matches CN=a,O=Example",
    { "ssl.principal.mapping.rules": "RULE:CN=b/b/" },
    CLIENT,
  ],
  [
    "it supports none of the versions of ssl.enabled.protocols",
    { "ssl.enabled.protocols": "TLSv1.3" },
    { ...CLIENT, maxVersion: "TLSv1.2" },
  ],
  [
    "it supports none of the suites of ssl.cipher.suites",
    { "ssl.cipher.suites": "TLS_AES_256_GCM_SHA384" },
    { ...CLIENT, ciphers: "TLS_AES_128_GCM_SHA256" },
  ],
])("client %# gets nothing, and is reported once: %s", async (reason, properties, client) => {
  const { port, events, forwarded } = await startedFront({ ...REQUIRED, ...properties });
  for (let left = 3; left > 0; left--) expect(await exchange(tlsClient(port, client))).toBe(null);
  expect(events.all).toEqual([
    { event: "handshake-failed", listener: "CONTROLLER", host: "127.0.0.1", reason },
  ]);
  expect(forwarded).toEqual([]);
});

test("a client without TLS is reported, and a check of the port is not", async () => {
  const { port, events } = await startedFront(SERVER);
  await closed(tcpClient(port).end());
  await closed(tcpClient(port).end("\0\0\0\x0a\0\x12\0\0\0\0\0\x01\xff\xff", "latin1"));
  expect(events.reasons).toEqual(["it does not use TLS"]);
});

test("a client with TLS on a listener without is reported", async () => {
  const { port, events } = await startedFront(null);
  await closed(tlsClient(port, CLIENT));
  expect(events.reasons).toEqual(["it uses TLS, but the listener does not"]);
});

test("a SASL_SSL listener needs its prefix for ssl.client.auth, and takes no principal from certificates", async () => {
  const open = await startedFront(REQUIRED, { protocol: "SASL_SSL" });
  expect(await exchange(tlsClient(open.port, ANONYMOUS))).toBe("hello");
  expect(open.events.reasons).toEqual([
    "ssl.client.auth has no effect on a SASL_SSL listener. Set listener.name.controller.ssl.client.auth.",
  ]);
  const prefixed = { ...SERVER, "listener.name.controller.ssl.client.auth": "required" };
  const { port, forwarded } = await startedFront(prefixed, { protocol: "SASL_SSL" });
  expect(await exchange(tlsClient(port, ANONYMOUS))).toBe(null);
  expect(await exchange(tlsClient(port, CLIENT))).toBe("hello");
  expect(forwarded.map(({ header }) => header.principal)).toEqual([null]);
});

test.each([
  ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLSv1.2"],
  ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "TLSv1.2"],
  ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLSv1.2"],
  ["TLS_CHACHA20_POLY1305_SHA256", "TLSv1.3"],
])("ssl.cipher.suites selects %s, and with it %s", async (suite, version) => {
  const suites = `SSL_RSA_WITH_RC4_128_MD5, ${suite}`;
  const { port, events } = await startedFront({ ...SERVER, "ssl.cipher.suites": suites });
  const client = tlsClient(port, { ...CLIENT, ciphers: "TLS_CHACHA20_POLY1305_SHA256:HIGH" });
  await exchange(client);
  expect([client.getCipher().standardName, client.getProtocol()]).toEqual([suite, version]);
  expect(events.reasons).toEqual(["ssl.cipher.suites: SSL_RSA_WITH_RC4_128_MD5 cannot be used."]);
});

test.each<[string, Record<string, string>, string | null]>([
  ["localhost", {}, null],
  ["127.0.0.1", {}, null],
  ["localhost.", {}, null],
  ["other", {}, "its certificate is for DNS:localhost, IP Address:127.0.0.1, not for other"],
  ["::1", {}, "its certificate is for DNS:localhost, IP Address:127.0.0.1, not for ::1"],
  ["other", { "ssl.endpoint.identification.algorithm": "" }, null],
  [
    "other",
    { "ssl.endpoint.identification.algorithm": "none" },
    "its certificate is for DNS:localhost, IP Address:127.0.0.1, not for other",
  ],
  ["localhost", { "ssl.enabled.protocols": "TLSv1.2" }, null],
  ["localhost", { "ssl.truststore.location": stranger.path }, UNTRUSTED],
  ["localhost", { "quorate.voter.principals": "1=User:CN=a;2=User:CN=server" }, null],
])("dialer %# verifies the voter at %s", async (host, properties, failure) => {
  const { port } = await startedFront(REQUIRED);
  const client = (await openTls({ ...SERVER, ...properties })).connect(tcpClient(port), host, null);
  expect(await exchange(client.on("error", () => undefined))).toBe(failure ? null : "hello");
  expect(client.errored && tlsFailure(client.errored)).toBe(failure);
});

test("a dialer does not take the hosts from a certificate in PEM within that of the server", async () => {
  const extensions = [`1.2.3=DER:${Buffer.from(`\n${CLIENT.cert}`).toString("hex")}`];
  const carrier = authority.issue("carrier", { hosts: ["other"], extensions });
  const { port } = await startedFront(authority.properties(carrier));
  const client = (await openTls(SERVER)).connect(tcpClient(port), "localhost", null);
  expect(await exchange(client.on("error", () => undefined))).toBe(null);
  expect(client.errored?.message).toBe("its certificate is for DNS:other, not for localhost");
});

test("an invalid record after the handshake ends the connection of a dialer", async () => {
  const tls = await openTls(SERVER);
  const server = createServer(tls.serverOptions()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = tls.connect(tcpClient((server.address() as AddressInfo).port), "localhost", null);
  client.on("error", () => undefined);
  const [tcp] = await once(server, "connection");
  onTestFinished(() => {
    tcp.destroy();
    server.close();
  });
  const [socket] = await once(server, "secureConnection");
  socket.on("error", () => undefined);
  tcp.write(`\x17\x03\x03\0\x20${"x".repeat(32)}`, "latin1");
  await closed(client);
  expect(client.errored).toMatchObject({ code: "ERR_SSL_DECRYPTION_FAILED_OR_BAD_RECORD_MAC" });
});

test("a handshake that is not completed in time is ended", async () => {
  const limits = { loginTimeoutMs: 20 };
  const { port, events } = await startedFront(SERVER, { limits });
  await closed(tcpClient(port));
  expect(events.reasons).toEqual(["it has not completed the handshake in time"]);
});

test("a flood of handshakes ends its own, and not an older one of another address", async () => {
  const limits = { loginTimeoutMs: 600_000, logins: 5 };
  const { port } = await startedFront(SERVER, { limits });
  const established = tlsClient(port, CLIENT);
  await exchange(established);
  const idle = [];
  for (const last of [2, 3, 4, 4, 4, 3]) {
    idle.push(tcpClient(port, `127.0.0.${last}`));
    await once(idle.at(-1)!, "connect");
  }
  await closed(idle[2]!);
  expect(await exchange(tlsClient(port, CLIENT))).toBe("hello");
  await closed(idle[1]!);
  expect(idle.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false, false, false]);
  expect(await exchange(established)).toBe("hello");
});

test("a client that does not trust the certificate of the listener is reported", async () => {
  const { port, events } = await startedFront(REQUIRED);
  await closed(tlsClient(port, stranger.clientOptions()));
  const reason = expect.stringContaining("not accept the certificate of this controller");
  await expect.poll(() => events.all).toMatchObject([{ host: "127.0.0.1", reason }]);
});
