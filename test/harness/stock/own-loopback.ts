/**
 * Loaded before a bridge: moves its listeners from 127.0.0.1 to the address in OWN_LOOPBACK. All
 * bridges of a cluster use the same ports, so each needs an address of its own on one machine. It
 * also reports "Loaded" and delays the listeners until the standard input ends, so that a test
 * decides when the bridge begins to work.
 */

import { once } from "node:events";
import { Server } from "node:net";

const { listen } = Server.prototype;
const released = once(process.stdin.resume(), "end");

Server.prototype.listen = function (this: Server, ...args: unknown[]) {
  process.stdout.write("Loaded\n");
  const moved = args.map((each) => (each === "127.0.0.1" ? process.env.OWN_LOOPBACK : each));
  void released.then(() => Reflect.apply(listen, this, moved));
  return this;
};
