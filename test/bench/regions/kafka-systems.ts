/** Self-hosted Quorate and Apache in three regions. Both get their calls in Kafka's protocol. */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { type KafkaSideName, WITHOUT_LINGER } from "../../harness/sample.ts";
import { Cluster } from "../../harness/side/cluster.ts";
import { LONG_SESSIONS } from "../broker-calls/calls.ts";
import { kafkaControllers, QUORATE_PROPERTIES } from "../broker-calls/kafka-calls.ts";
import type { Machines } from "../network/machines.ts";
import { type Quorum, settle, startApacheQuorum, startQuorateQuorum } from "../network/quorums.ts";
import { terminate } from "../processes.ts";
import { propertiesOf } from "../side/apache-side.ts";
import { createDistantMachines } from "./distances.ts";
import type { StartSystem } from "./system.ts";

export const startSelfHosted = starterOf("quorate", (machines) =>
  startQuorateQuorum(machines, { ...QUORATE_PROPERTIES, "quorate.preferred.leaders": "1,2,3" }),
);

export const startApache = starterOf(WITHOUT_LINGER, (machines) =>
  startApacheQuorum(machines, { ...LONG_SESSIONS, ...propertiesOf(WITHOUT_LINGER) }),
);

function starterOf(
  side: KafkaSideName,
  start: (machines: Machines) => Promise<Quorum>,
): StartSystem {
  return async (cleanup) => {
    const folder = join(tmpdir(), side === "quorate" ? "quorate" : "apache");
    const machines = await createDistantMachines(folder);
    cleanup.defer(() => machines.network.close());
    const quorum = await start(machines);
    const cluster = await Cluster.on(quorum, []);
    cleanup.defer(() => cluster.close());
    let leader = 0;
    return {
      side,
      controllers: kafkaControllers(cluster, () => KafkaClient.open(quorum.members[leader]!.port)),
      hasPreference: side === "quorate",
      async settledLeader() {
        ({ leader } = await settle(quorum));
        return leader;
      },
      async restart(index) {
        const member = quorum.members[index]!;
        await terminate(member.pid);
        // The process is gone, but the member may not have noticed yet.
        await member.kill();
        await member.start();
      },
    };
  };
}
