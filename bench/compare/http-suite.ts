/** P7, divided into turns. */

import { FULL_READS, readsMetric } from "../case/p7-http-reads.ts";
import type { HttpLoad } from "../http/load.ts";
import type { Servers } from "../http/quorate-servers.ts";
import { pathsOf } from "../http-reads.ts";
import type { Plan } from "../plan.ts";
import { quorateServersOf } from "./checkout.ts";
import type { Step, Suite } from "./interleave.ts";

const TURNS = 10;
const WARM_UP_CONNECTIONS = 32;

/** Reads from the gateway at the active controller. */
export function httpSuite(load: HttpLoad, plan: Plan): Suite<Servers> {
  const steps = FULL_READS.reads.flatMap((read) => {
    const run = (servers: Servers, connections: number, durationMs: number) => {
      const paths = pathsOf(read, servers);
      return load.run({ port: servers.port, paths, connections, warmUpMs: 0, durationMs });
    };
    return FULL_READS.connections.map(
      (connections): Step<Servers> => ({
        case: "P7",
        better: "more",
        turns: TURNS,
        prepare: (servers) => run(servers, WARM_UP_CONNECTIONS, plan.warmUpMs / 4),
        async measure(servers) {
          const { requestsPerSecond } = await run(servers, connections, plan.loadMs / 2 / TURNS);
          return { [readsMetric(read, connections)]: requestsPerSecond };
        },
      }),
    );
  });
  return { start: startServers, steps };
}

async function startServers(checkoutPath: string): Promise<Servers> {
  return (await quorateServersOf(checkoutPath)).startServers("processes");
}
