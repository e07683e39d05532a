/** Which socket a self-hosted gateway uses for a call. A server in Node stands for workerd. */

import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { CallSockets } from "../../../host/network/front/call-socket.ts";
import { type CallResult, DIRECT_CALLS_PATH } from "../../../workers/bindings/controller-rpc.ts";
import { decodeProcessCall, encodeResults } from "../../../workers/machine/process-codec.ts";
import { testFolder } from "../../support/command.ts";

const OWN_ID = 1;

async function startProcess() {
  const socketPath = join(testFolder(), "calls");
  const server = createServer().listen(socketPath);
  const sockets = new WebSocketServer({ server });
  const state = {
    /** The error of every call on the process's socket. */
    error: null as string | null,
    isObjectSilent: false,
    objects: [] as WebSocket[],
    lastPath: "",
  };
  sockets.on("connection", (socket, { url = "" }) => {
    const isDirect = url === DIRECT_CALLS_PATH;
    if (isDirect) state.objects.push(socket);
    socket.on("message", (message: Buffer) => {
      state.lastPath = url;
      if (isDirect && state.isObjectSilent) return socket.terminate();
      const outcome = state.error === null ? { reply: [] } : { error: state.error };
      const result: CallResult = { ...outcome, controllerIds: [1, 2] };
      socket.send(encodeResults([[decodeProcessCall(message)[0], result]]));
    });
  });
  onTestFinished(() => {
    for (const socket of sockets.clients) socket.terminate();
    server.close();
  });
  await once(server, "listening");
  const process = new CallSockets(socketPath, OWN_ID);
  const call = (controllerId: number) =>
    process.call({ controllerId, call: { method: "reads", requests: [] } });
  const pathOf = (controllerId: number) => call(controllerId).then(() => state.lastPath);
  return { state, process, call, pathOf };
}

test("only calls for the local controller go straight to its object, once one has succeeded", async () => {
  const { state, process, pathOf } = await startProcess();
  expect(await pathOf(OWN_ID)).toBe("/");
  await expect.poll(() => pathOf(OWN_ID)).toBe(DIRECT_CALLS_PATH);
  expect(await pathOf(2)).toBe("/");
  await pathOf(OWN_ID);
  await process.call(null);
  expect([state.lastPath, state.objects.length]).toEqual(["/", 1]);
});

test("after the object has failed, calls get the reason from the process until it works again", async () => {
  const { state, call, pathOf } = await startProcess();
  await expect.poll(() => pathOf(OWN_ID)).toBe(DIRECT_CALLS_PATH);

  Object.assign(state, { isObjectSilent: true, error: "SQLITE_FULL" });
  await expect(call(OWN_ID)).rejects.toThrow("Cannot call the controller: it has stopped");
  for (let i = 0; i < 20; i++)
    expect(await call(OWN_ID)).toEqual({ error: "SQLITE_FULL", controllerIds: [1, 2] });
  expect(state.objects).toHaveLength(1);

  Object.assign(state, { isObjectSilent: false, error: null });
  await expect.poll(() => pathOf(OWN_ID)).toBe(DIRECT_CALLS_PATH);
  expect(state.objects).toHaveLength(2);
});
