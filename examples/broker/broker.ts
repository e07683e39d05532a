// A broker that replicates messages. README.md says how to run it, and
// docs/reference/broker-protocol.md explains its rules.

import { once } from "node:events";
import * as fs from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
// In your own project, import from "quorate/client".
import {
  BrokerSession,
  QuorateClient,
  type Replica,
  type ReplicaId,
} from "../../client/quorate-client.ts";
import { MessageLog } from "./message-log.ts";
import { Partition } from "./partition.ts";

const { QUORATE_URL: url = "http://127.0.0.1:8787", PORT, DATA_DIR, INCARNATION_ID } = process.env;
const { QUORATE_CLUSTER: cluster, QUORATE_TOKEN, QUORATE_TOKEN_FILE: tokenPath } = process.env;
// The client calls the function for each request, so a new token needs no restart.
const token = tokenPath ? () => fs.readFileSync(tokenPath, "utf8") : QUORATE_TOKEN;
const brokerId = Number(process.argv[2]);
const print = (line: string) => console.log(`broker ${process.argv[2] ?? "without id"}: ${line}`);
if (!Number.isInteger(brokerId)) fail("Give its id, as in: npm run example -- 101");
const port = Number(PORT ?? 9000 + brokerId);
const folder = DATA_DIR ?? `.quorate-example/${brokerId}`;
const identityPath = `${folder}/identity.json`;
fs.mkdirSync(folder, { recursive: true });

const partitions = new Map<string, Partition>();
const nameOf = (replica: Replica) => `${replica.topicName}/${replica.partitionId}`;
// The id, unlike the name, changes when a topic is deleted and created again.
const pathOf = (replica: ReplicaId) => `${folder}/${replica.topicId}-${replica.partitionId}.log`;

function openLog(replica: Replica): MessageLog {
  const path = pathOf(replica);
  // The controller counts on the messages of a replica that a recovery has brought back.
  if (fs.existsSync(`${path}.stray`)) fs.renameSync(`${path}.stray`, path);
  return new MessageLog(path);
}

const client = new QuorateClient({ url, cluster, token });
const session: BrokerSession = new BrokerSession(client, {
  brokerId,
  // A supervisor chooses this ID, so that it can report the exit of this process.
  incarnationId: INCARNATION_ID,
  listeners: [{ name: "HTTP", host: "127.0.0.1", port }],
  store: {
    read: () => (fs.existsSync(identityPath) ? fs.readFileSync(identityPath, "utf8") : null),
    write(identity) {
      fs.writeFileSync(`${identityPath}.new`, identity, { flush: true });
      fs.renameSync(`${identityPath}.new`, identityPath);
      // This also makes the names of the logs durable.
      const directory = fs.openSync(folder, "r");
      fs.fsyncSync(directory);
      fs.closeSync(directory);
    },
  },
  onReplica(replica) {
    const partition =
      partitions.get(nameOf(replica)) ??
      new Partition(session, brokerId, replica, openLog(replica));
    partitions.set(nameOf(replica), partition);
    if (replica.isr !== partition.replica.isr || partition.replica.leaderEpoch < 0)
      print(`${nameOf(replica)} has leader ${replica.leaderId} and ISR ${replica.isr}`);
    partition.update(replica);
  },
  onRemoved(replica) {
    const partition = partitions.get(nameOf(replica));
    partitions.delete(nameOf(replica));
    partition?.update({ ...replica, isLeader: false, leaderId: -1 });
    partition?.log.delete();
    print(`${nameOf(replica)} is removed`);
  },
  storedReplicas: () =>
    fs.readdirSync(folder).flatMap((name) => {
      const [, topicId, index] = /^(.{22})-(\d+)\.log$/.exec(name) ?? [];
      return topicId === undefined ? [] : { topicId, partitionId: Number(index) };
    }),
  onStray(replica) {
    const path = pathOf(replica);
    for (const [name, partition] of partitions) {
      if (pathOf(partition.replica) !== path) continue;
      partitions.delete(name);
      partition.log.close();
    }
    fs.renameSync(path, `${path}.stray`);
    print(`${path} is not in the metadata, and is set aside as ${path}.stray`);
  },
  onError: (error) => print(String(error)),
});

/**
 * POST /<topic>/<partition> writes its body as a message, and GET lists the messages. Followers use
 * /<topic>/<partition>/fetch.
 */
async function serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const body = await text(request);
  const [, topicName, partitionId, action] = (request.url ?? "").split("/");
  const partition = partitions.get(`${topicName}/${partitionId}`);
  if (partition === undefined) throw new Error(`This broker has no replica of ${request.url}.`);
  if (action === "fetch") return partition.serveFetch(JSON.parse(body));
  if (!partition.replica.isLeader) {
    response.writeHead(307, { Location: partition.leaderUrl() });
    return { leader: partition.replica.leaderId };
  }
  return request.method === "POST"
    ? { offset: await partition.produce(body) }
    : partition.consume();
}

const server = createServer(async (request, response) => {
  const result = await serve(request, response).catch((error: Error) => {
    response.writeHead(503);
    return { error: error.message };
  });
  response.end(`${JSON.stringify(result)}\n`);
});
// The port also keeps a second process with this id away from the data.
await once(server.listen(port, "127.0.0.1"), "listening").catch(() =>
  fail(`Port ${port} is in use. Stop the other broker with this id, or set PORT.`),
);

setInterval(() => {
  for (const partition of partitions.values()) partition.removeSlowFollowers();
}, 1000);

function fail(message: string): never {
  print(message);
  process.exit(1);
}

function flush() {
  for (const partition of partitions.values()) partition.log.flush();
}
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => void session.shutDown(flush));

try {
  await session.start();
  print(`serving on port ${port} with epoch ${session.brokerEpoch}, as process ${process.pid}`);
} catch {
  // `ended` reports the error, unless a shutdown has interrupted the start.
}
await session.ended().catch((error: Error) => fail(error.message));
print("shut down cleanly");
process.exit(0);
