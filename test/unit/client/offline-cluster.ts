/** A cluster whose partitions are offline, for the tests of `quorate election unclean`. */

import { RestartCluster, withElr } from "./restart-cluster.ts";
import { serveLogEnds } from "./sizes/size-server.ts";

type LogEnds = Record<string, number[]>;

const NEW_DISK = "NewDirectoryAAAAAAAAAA";
/** The first line of the command's output. */
export const HEAD = "TOPIC  PARTITION  RESULT";

/** The replicas of all topics have left the ISR in the order 12, 13, 11, and no broker runs. */
export async function startOffline(topics: Record<string, number[][]>, elr = false) {
  const cluster = await RestartCluster.start(withElr(elr));
  const { client } = cluster;
  await client.topics.delete("orders");
  for (const [name, replicas] of Object.entries(topics))
    await cluster.createTopic(name, 1, ...replicas);
  const clusterId = (await client.brokers.get(11)).value.cluster_id;
  await cluster.stop(12, 13, 11);
  return {
    cluster,
    client,
    /** Broker 11 starts with a new disk. Without `offsets` a broker reports none. */
    async start(id: number, offsets?: LogEnds, errorCode = 0) {
      const port = offsets && (await serveLogEnds(clusterId, offsets, errorCode));
      await cluster.register(id, id === 11 ? [NEW_DISK] : undefined, port);
      for (const name of id === 11 ? Object.keys(topics) : [])
        await cluster.assignAll(id, name, NEW_DISK);
    },
  };
}
