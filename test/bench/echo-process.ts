/**
 * A process that echoes all data, and reports its port to the parent process. Its argument is the
 * address, by default loopback.
 */

import { type AddressInfo, createServer } from "node:net";

const server = createServer((socket) => {
  socket.setNoDelay(true);
  socket.on("error", () => {});
  socket.pipe(socket);
});
server.listen(0, process.argv[2] ?? "127.0.0.1", () =>
  process.send?.((server.address() as AddressInfo).port),
);
process.once("disconnect", () => process.exit());
