// Registers a broker, keeps its session alive, and follows the metadata log until Ctrl-C.

import { setTimeout as sleep } from "node:timers/promises";
// In your own project, import from "quorate/client".
import { QuorateClient } from "../../client/quorate-client.ts";

const BROKER_ID = 100;
const HEARTBEAT_INTERVAL_MS = 2000;

const client = new QuorateClient({
  url: process.env.QUORATE_URL ?? "http://127.0.0.1:8080",
  token: process.env.QUORATE_TOKEN,
});
const stop = new AbortController();
// Not `once`: under `npm run`, one Ctrl-C arrives twice.
process.on("SIGINT", () => stop.abort());

const { value: registration, offset: registeredAt } = await client.brokers.register({
  broker_id: BROKER_ID,
  listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }],
});
console.log(`Registered broker ${BROKER_ID} with epoch ${registration.broker_epoch}.`);

// The controller unfences a broker that has read the log up to its own registration.
let readOffset = -1;

async function followLog() {
  for await (const record of client.log.feed({ from: registeredAt ?? 0, signal: stop.signal })) {
    readOffset = record.offset;
    // The check of `type` gives `data` the fields of that record type.
    if (record.type === "TOPIC_RECORD") console.log(record.offset, `new topic ${record.data.name}`);
    else if (record.type !== "NO_OP_RECORD")
      console.log(record.offset, record.type, JSON.stringify(record.data));
  }
}

async function sendHeartbeats() {
  while (!stop.signal.aborted) {
    await client.brokers.heartbeat(BROKER_ID, {
      broker_epoch: registration.broker_epoch,
      current_metadata_offset: readOffset,
    });
    await sleep(HEARTBEAT_INTERVAL_MS);
  }
}

await Promise.all([followLog(), sendHeartbeats()]);
await client.brokers.unregister(BROKER_ID);
console.log(`Unregistered broker ${BROKER_ID}.`);
