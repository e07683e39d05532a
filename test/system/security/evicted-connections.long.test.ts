/** Connections that a controller aborts during a read leave nothing in workerd. */

import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { Inspector } from "../../harness/inspector.ts";
import { Quorate } from "../../harness/quorate.ts";
import { closed, tcpClient } from "../../support/started-front.ts";

const CONNECTIONS = 6000;
/** For each connection, with asynchronous stack traces. */
const LEAKED_BYTES = 1000;

test("evicted connections are freed", async () => {
  const inspectorPorts = await freePorts(3);
  const properties = { "max.connections.per.ip": "20" };
  const quorate = await Quorate.start({ inspectorPorts, properties });
  onTestFinished(() => quorate.close());
  const inspector = await Inspector.open(inspectorPorts[0]!);
  onTestFinished(() => inspector.close());
  const closings: Promise<void>[] = [];
  async function heapBytesAfterFlood(): Promise<number> {
    for (let i = 0; i < CONNECTIONS; i++) {
      const client = tcpClient(quorate.controller(1).kafkaPort, "127.0.0.2");
      await once(client, "connect");
      // The front waits a second for the first bytes of a client before it closes the connection.
      client.write(new Uint8Array(1));
      if (closings.push(closed(client)) > 40) await closings.shift();
    }
    // One collection frees the streams, and only a later one their errors.
    for (let i = 0; i < 3; i++) await inspector.usedHeapBytes();
    return await inspector.usedHeapBytes();
  }
  const before = await heapBytesAfterFlood();
  expect(((await heapBytesAfterFlood()) - before) / CONNECTIONS).toBeLessThan(LEAKED_BYTES / 2);
});
