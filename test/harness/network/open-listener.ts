/**
 * A port that accepts connections, as the listener of a broker does, until `close` or the end of
 * the test.
 */

import { once } from "node:events";
import { createServer } from "node:net";
import { onTestFinished } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";

export async function openListener(): Promise<{ host: string; port: number; close(): void }> {
  const [port = 0] = await freePorts(1);
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(port, LOOPBACK), "listening");
  const close = (): void => void server.close();
  onTestFinished(close);
  return { host: LOOPBACK, port, close };
}
