/** Metadata reads per second over HTTP, compared with a minimal Worker. */

import { HttpLoad } from "../http/load.ts";
import { startServers } from "../http/quorate-servers.ts";
import { type HttpReadsOptions, measureHttpReads, pathsOf } from "../http-reads.ts";
import type { Plan } from "../plan.ts";
import type { Profiled } from "../profiled.ts";
import type { Case } from "./case.ts";

const FULL_READS: HttpReadsOptions = {
  layouts: ["processes"],
  reads: ["topic, committed", "topic, min_offset", "100 topics, committed"],
  connections: [1, 32],
  rounds: 3,
  roundMs: 1200,
};

const SMOKE: HttpReadsOptions = {
  layouts: ["processes"],
  reads: ["topic, committed"],
  connections: [1],
  rounds: 1,
  roundMs: 200,
};

const optionsOf = ({ smoke }: Plan): HttpReadsOptions => (smoke ? SMOKE : FULL_READS);

function readsMetric(read: string, connections: number): string {
  const many = connections === 1 ? "1 connection" : `${connections} connections`;
  return `${read}, ${many}, reads/s`;
}

export const httpReads: Case = {
  id: "http-reads",
  title: "metadata reads over HTTP",
  rows: (plan) => {
    const { reads, connections } = optionsOf(plan);
    return reads.flatMap((read) =>
      connections.map((count) => ({
        metric: readsMetric(read, count),
        against: "bare" as const,
        better: "more" as const,
        goal: { kind: "times", atLeast: 0.7 } as const,
      })),
    );
  },
  profiled: {
    what: "one connection, a topic, committed",
    start: profiledReads,
  },
  // It alternates the rounds itself.
  async alone({ samples, plan, round }) {
    if (round > 0) return;
    const { cases } = await measureHttpReads(optionsOf(plan));
    for (const { read, connections, quorate, bareText } of cases) {
      const metric = readsMetric(read, connections);
      const sample = { case: "http-reads", metric, unit: "/s" } as const;
      quorate.forEach((value, i) => {
        samples.add({ ...sample, side: "quorate", round: i, value });
      });
      bareText.forEach((value, i) => {
        samples.add({ ...sample, side: "bare", round: i, value });
      });
    }
  },
};

async function profiledReads(inspectorPorts: readonly number[]): Promise<Profiled> {
  const servers = await startServers("processes", inspectorPorts);
  const load = new HttpLoad();
  const job = { paths: pathsOf("topic, committed", servers), connections: 1, warmUpMs: 0 };
  return {
    activeId: servers.activeId,
    async work(durationMs) {
      const port = servers.portOf(await servers.activeId());
      await load.run({ ...job, port, durationMs });
    },
    async close() {
      await Promise.all([load.close(), servers.close()]);
    },
  };
}
