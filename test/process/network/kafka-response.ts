/** Tells whether a controller answers at a port. */

import { connect } from "node:net";

/** An ApiVersions request of version 0 with its size in front. */
export const API_VERSIONS = Buffer.from("0000000d00120000000000010003616263", "hex");

/**
 * Sends one Kafka request to a port. Returns the response, or null when the connection closes
 * without one.
 */
export function responseAt(port: number): Promise<Buffer | null> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => socket.write(API_VERSIONS));
    socket.once("data", (bytes: Buffer) => {
      resolve(bytes);
      socket.destroy();
    });
    socket.on("error", () => resolve(null));
    socket.once("close", () => resolve(null));
  });
}
