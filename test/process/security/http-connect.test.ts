/**
 * workerd passes a CONNECT request to the `connect` handler of the socket's entry point, not to the
 * gateway.
 */

import { once } from "node:events";
import { connect } from "node:net";
import { expect, test } from "vitest";
import { runUntil, startArguments } from "../../support/command.ts";

/** ApiVersions, version 0, with the correlation id "pong". */
const REQUEST = "\0\0\0\x0a\0\x12\0\0pong\0\0";

/** Whether a Kafka response arrives, before the connection ends or an HTTP error does. */
async function servesKafka(port: number, target: string | null): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  socket.write(target === null ? REQUEST : `CONNECT ${target} HTTP/1.1\r\nHost: ${target}\r\n\r\n`);
  try {
    for await (const chunk of socket) {
      if (!String(chunk).startsWith("HTTP/1.1 200")) return chunk.includes("pong");
      socket.write(REQUEST);
    }
  } catch (error) {
    // The request can arrive after the handler has closed the connection.
    if (!["ECONNRESET", "EPIPE"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
  return false;
}

test("CONNECT opens no Kafka connection on the HTTP port", async () => {
  const { args, httpPort, kafkaPort } = await startArguments();
  await runUntil(args, "Press Ctrl-C");
  expect(await servesKafka(kafkaPort, null)).toBe(true);
  expect(await servesKafka(httpPort, `127.0.0.1:${kafkaPort}`)).toBe(false);
});
