/**
 * Makes a server in a test network reachable for clients that connect to a loopback port, such as
 * `fetch`.
 */

import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { LOOPBACK } from "../../../host/ports.ts";

/**
 * Forwards each connection to `port` to one that `open` returns, usually from `Host.connect`. If
 * that fails, the client's connection is closed. Resolves with a function that stops listening;
 * open connections continue.
 */
export async function forwardPort(port: number, open: () => Promise<Socket>): Promise<() => void> {
  const server = createServer({ noDelay: true }, async (client) => {
    client.on("error", () => undefined);
    const target = await open().catch(() => null);
    if (target === null || client.destroyed || target.destroyed) {
      client.destroy();
      target?.destroy();
      return;
    }
    target.on("error", () => undefined).on("close", () => client.destroySoon());
    client.on("close", () => target.destroy());
    client.pipe(target).pipe(client);
  });
  await once(server.listen(port, LOOPBACK).unref(), "listening");
  return () => void server.close();
}
