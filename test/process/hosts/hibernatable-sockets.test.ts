/**
 * The WebSockets of a sole voter under Miniflare, whose workerd is newer than that of the layer
 * `production`.
 */

import { once } from "node:events";
import { expect, test } from "vitest";
import WebSocket from "ws";
import { WAKE, WAKE_HEADER } from "../../../workers/controller/connections/hibernation.ts";
import { deploy } from "../../support/registry-deployment.ts";

test("a wake that was not asked for closes the socket, and a client that then keeps sending is disconnected", async () => {
  const { url, create } = await deploy();
  const { token, client } = await create("default", { size: 1 });
  const open = async () => {
    const headers = { authorization: `Bearer ${token}`, [WAKE_HEADER]: "true" };
    const socket = new WebSocket(`${url.replace("http", "ws")}/controllers/1/kafka`, { headers });
    const [[response]] = await Promise.all([once(socket, "upgrade"), once(socket, "open")]);
    return { socket, tcp: response.socket };
  };
  const { socket } = await open();
  socket.send(WAKE);
  expect((await once(socket, "close"))[0]).toBe(1003);

  // The library would answer the close frame.
  const tcp = (await open()).tcp.removeAllListeners("data").resume();
  const emptyText = Buffer.from("818000000000", "hex");
  tcp.write(Buffer.concat(Array(5000).fill(emptyText)));
  await new Promise((resolve) => tcp.once("close", resolve));
  expect((await client.caller()).value.principal).toBe("User:admin");
});
