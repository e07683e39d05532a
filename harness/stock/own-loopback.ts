/**
 * Loaded before a bridge: moves its listeners from 127.0.0.1 to the address in OWN_LOOPBACK. All bridges of a cluster use the
 * same ports, so each needs an address of its own on one machine.
 */

import { Server } from "node:net";

const { listen } = Server.prototype;

Server.prototype.listen = function (this: Server, ...args: unknown[]) {
  const moved = args.map((each) => (each === "127.0.0.1" ? process.env.OWN_LOOPBACK : each));
  return Reflect.apply(listen, this, moved);
};
