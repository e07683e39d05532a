/**
 * A program for Node and Deno: a broker and a cache in one process. It prints the name of each
 * topic that the cache gets.
 */

import process from "node:process";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";
import { startIdleSession } from "../../harness/idle-session.ts";

const { URL: url = "", TOKEN: token, BROKER_ID } = process.env;
const print = (line: string) => process.stdout.write(`${line}\n`);
const client = new QuorateClient({ url, token });
const cache = new MetadataCache(client);
cache.onChange(({ changes }) => {
  for (const { after } of changes) if (after?.type === "TOPIC") print(after.topic_name);
});
await cache.start();
const session = await startIdleSession(client, {
  brokerId: Number(BROKER_ID),
  onError: () => undefined,
});
setInterval(() => print(session.usesSocket ? "socket" : "plain"), 100);
