/** Short TLS records cannot occupy the thread that forwards the traffic of voters. */

import { createCipheriv, createHmac } from "node:crypto";
import { once } from "node:events";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { Authority } from "../../../harness/certificates.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { closed, startedFront, tcpClient, tlsClient } from "../../support/started-front.ts";

const folder = makeTestFolder("records");
afterAll(folder.remove);
const authority = new Authority(folder.path);
const SERVER = authority.properties(authority.issue("server"));

// The last byte is the type of the content.
const KEY_UPDATE = Buffer.from([24, 0, 0, 1, 0, 22]);
const DATA = Buffer.from("hello\x17");

/** RFC 8446, section 7.1. */
function expand(secret: Buffer, label: string, length: number): Buffer {
  const info = `\0${String.fromCharCode(length, label.length + 6)}tls13 ${label}\0\x01`;
  return createHmac("sha256", secret).update(info).digest().subarray(0, length);
}

/** The first record with a secret. */
function seal(secret: Buffer, content: Buffer): Buffer {
  const header = Buffer.from([23, 3, 3, 0, content.length + 16]);
  const cipher = createCipheriv("aes-128-gcm", expand(secret, "key", 16), expand(secret, "iv", 12));
  cipher.setAAD(header);
  return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
}

/** Changes the keys, for which Node has no method, and then sends data. Returns the echo; null if the connection closes. */
async function echoAfterKeyUpdates(count: number): Promise<string | null> {
  const { port, forwarded } = await startedFront(SERVER);
  const tcp = tcpClient(port);
  const socket = Duplex.from({ readable: tcp, writable: tcp }).on("error", () => undefined);
  const ciphers = "TLS_AES_128_GCM_SHA256";
  const client = tlsClient(port, { ...authority.clientOptions(), socket, ciphers });
  let secret: Buffer = Buffer.alloc(0);
  client.on("keylog", (line) => {
    const [name, , hex = ""] = String(line).trim().split(" ");
    if (name === "CLIENT_TRAFFIC_SECRET_0") secret = Buffer.from(hex, "hex");
  });
  await expect.poll(() => forwarded.length).toBe(1);
  for (let i = 0; i < count; i++) {
    tcp.write(seal(secret, KEY_UPDATE));
    secret = expand(secret, "traffic upd", 32);
  }
  tcp.write(seal(secret, DATA));
  return Promise.race([
    once(client, "data").then(String, () => null),
    closed(tcp).then(() => null),
  ]);
}

test("a client can change its keys 16 times without data, and is disconnected at the 17th", async () => {
  expect(await echoAfterKeyUpdates(16)).toBe("hello");
  expect(await echoAfterKeyUpdates(17)).toBeNull();
});

test("a record that is longer than TLS allows is refused at its header", async () => {
  const { port, events } = await startedFront(SERVER);
  const tcp = tcpClient(port);
  tcp.write(Buffer.of(22, 3, 3, 0x48, 1));
  await closed(tcp);
  expect(events.reasons).toEqual(["its TLS record is too long"]);
});

test("a record that arrives byte by byte is refused", async () => {
  const { port, events } = await startedFront(SERVER);
  const tcp = tcpClient(port).setNoDelay().resume();
  await once(tcp, "connect");
  tcp.write(Buffer.of(22, 3, 3, 0x20, 0));
  for (; tcp.writable; await setImmediate()) tcp.write("x");
  expect(events.reasons).toEqual(["its TLS record arrives in too many parts"]);
});
