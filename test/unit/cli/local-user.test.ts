import { expect, test } from "vitest";
import { clientUserId } from "../../../cli/front/local-user.ts";

const ACCEPTED = {
  localAddress: "127.0.0.1",
  localPort: 8080,
  remoteAddress: "127.0.0.1",
  remotePort: 40_000,
};
const MAPPED = "0000000000000000FFFF00000100007F";

test.each([
  ["the client's socket", "0100007F:9C40 0100007F:1F90", 1000, 7, 1000],
  ["an IPv6 socket of the client", `${MAPPED}:9C40 ${MAPPED}:1F90`, 1000, 7, 1000],
  ["a closed socket", "0100007F:9C40 0100007F:1F90", 0, 0, null],
  ["the server's socket", "0100007F:1F90 0100007F:9C40", 0, 7, null],
  ["the same port at another address", "0200007F:9C40 0100007F:1F90", 0, 7, null],
  ["a connection to another server", "0100007F:9C40 0100007F:0016", 0, 7, null],
])("the user of a connection, from a table with %s", (_, ends, userId, inode, expected) => {
  const table = `  sl  local_address\n   0: ${ends} 01 00000000:00000000 00:00000000 00000000  ${userId}        0 ${inode} 1\n`;
  expect(clientUserId(table, ACCEPTED)).toBe(expected);
});
