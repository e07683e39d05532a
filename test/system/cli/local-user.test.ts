import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { clientUserId, isOwnerOrRoot } from "../../../host/network/front/local-user.ts";

const ACCEPTED = {
  localAddress: "127.0.0.1",
  localPort: 8080,
  remoteAddress: "127.0.0.1",
  remotePort: 40_000,
};
const MAPPED = "0000000000000000FFFF00000100007F";

test.each([
  ["the client's socket", "0100007F:9C40 0100007F:1F90 01", 1000, 7, 1000],
  ["an IPv6 socket of the client", `${MAPPED}:9C40 ${MAPPED}:1F90 01`, 1000, 7, 1000],
  ["a socket that still connects", "0100007F:9C40 0100007F:1F90 02", 0, 7, null],
  ["a closed socket", "0100007F:9C40 0100007F:1F90 01", 0, 0, null],
  ["the server's socket", "0100007F:1F90 0100007F:9C40 01", 0, 7, null],
  ["the same port at another address", "0200007F:9C40 0100007F:1F90 01", 0, 7, null],
  ["a connection to another server", "0100007F:9C40 0100007F:0016 01", 0, 7, null],
])("the user of a connection, from a table with %s", (_, ends, userId, inode, expected) => {
  const table = `  sl  local_address\n   0: ${ends} 00000000:00000000 00:00000000 00000000  ${userId}        0 ${inode} 1\n`;
  expect(clientUserId(table, ACCEPTED)).toBe(expected);
});

test("a later client on the same port does not count for a connection that was reset", async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  async function open(localPort = 0) {
    const client = connect({ host: "127.0.0.1", port, localAddress: "127.0.0.77", localPort });
    const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
    onTestFinished(() => void accepted.destroy());
    return { client, accepted: accepted as Socket };
  }
  const first = await open();
  expect(isOwnerOrRoot(first.accepted)).toBe(true);
  await once(first.client.resetAndDestroy(), "close");
  const second = await open(first.accepted.remotePort);
  expect([first.accepted, second.accepted].map(isOwnerOrRoot)).toEqual([false, true]);
});
