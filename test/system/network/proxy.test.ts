/** Connections through HTTPS_PROXY, without the retries that would hide a failed attempt. */

import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { WebSocketServer } from "ws";
import { Authority } from "../../harness/certificates.ts";
import { ROOT, testFolder } from "../../support/command.ts";

const ATTEMPTS = 40;
const OUTBOUND = join(ROOT, "host/network/outbound");
/** It has its own process, so that the server can respond while the client is still busy. */
const CLIENT = `
  import { once } from "node:events";
  import { gatewayWebSocket } from "${OUTBOUND}/gateway-client.ts";
  import { nodeFetch } from "${OUTBOUND}/node-fetch.ts";
  import { certificateExpiryMs } from "${OUTBOUND}/server-certificate.ts";
  const failures = [];
  const note = (error) => failures.push((error.cause ?? error).message);
  for (let attempt = 0; attempt < ${ATTEMPTS}; attempt++) {
    await nodeFetch("https://gateway.invalid", {}).then((reply) => reply.text(), note);
    const socket = gatewayWebSocket(new URL("wss://gateway.invalid"), {});
    await once(socket, "open").then(() => socket.terminate(), note);
  }
  const { signal } = new AbortController();
  const expiryMs = await certificateExpiryMs(new URL("https://gateway.invalid"), signal).catch(note);
  const wrongName = await nodeFetch("https://other.invalid", {}).catch((error) => error.cause.code);
  console.log(JSON.stringify({ failures, expiryMs, wrongName }));`;

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

test("no attempt through a proxy fails, and the server's certificate is checked", async () => {
  const authority = new Authority(testFolder());
  const pem = readFileSync(authority.issue("gateway", { hosts: ["gateway.invalid"] }).storePath);
  const server = createHttpsServer({ key: pem, cert: pem }, (_, response) => response.end());
  new WebSocketServer({ server }).on("connection", (socket) => socket.on("error", () => {}));
  const port = await listen(server);
  const proxy = createServer().on("connect", (_, socket) => {
    const upstream = connect(port, "127.0.0.1").on("error", () => socket.destroy());
    socket.on("error", () => upstream.destroy()).write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(upstream).pipe(socket);
  });
  const env = {
    HTTPS_PROXY: `127.0.0.1:${await listen(proxy)}`,
    NODE_EXTRA_CA_CERTS: authority.path,
  };
  const args = ["--input-type=module", "-e", CLIENT];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env });
  expect(JSON.parse(stdout)).toEqual({
    failures: [],
    expiryMs: Date.parse(new X509Certificate(pem).validTo),
    wrongName: "ERR_TLS_CERT_ALTNAME_INVALID",
  });
});
