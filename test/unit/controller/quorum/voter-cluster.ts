/**
 * A dynamic quorum of controllers that were formatted alone, and the requests that change its
 * voters.
 */

import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";

interface Layout {
  /** The initial voters have the ids from 1 to this one. The others are observers. */
  readonly voters: number;
  readonly controllers: number;
  readonly properties?: Record<string, string>;
  /** Directory ids that replace those of the format, by node id. */
  readonly directories?: Map<number, string>;
}

export function quorumOf({ voters, controllers, properties = {}, directories }: Layout): Cluster {
  const cluster = new Cluster({
    seed: 3,
    controllers,
    properties,
    ownFormat(shared, id) {
      const directoryId = directories?.get(id);
      const isInitial = id <= voters && directoryId === undefined;
      const initial = shared.controllers.slice(0, voters);
      const { document, properties: own } = ownFormat(
        shared,
        id,
        isInitial ? "initial" : "leader",
        initial,
      );
      const servers = shared.controllers.map(({ host, port }) => `${host}:${port}`).join();
      return {
        document: directoryId ? { ...document, node: { id, directoryId } } : document,
        properties: { ...own, "controller.quorum.bootstrap.servers": servers },
      };
    },
  });
  cluster.run(3000);
  return cluster;
}

export function request(cluster: Cluster, voterId: number) {
  const { clusterId, controllers } = cluster.document;
  const { directoryId, host, port } = controllers[voterId - 1]!;
  const listeners = [{ name: "QUORUM", host, port }];
  return { clusterId, voterId, voterDirectoryId: directoryId, listeners, timeoutMs: 1000 };
}

export function add(cluster: Cluster, id: number, fields = {}) {
  return cluster
    .connect(cluster.leader())
    .call("addRaftVoter", { ...request(cluster, id), ...fields });
}

/** Repeats the request after a handover, as Kafka's clients do. */
export function remove(
  cluster: Cluster,
  id: number,
): { errorCode: number; errorMessage: string | null } {
  const response = cluster.connect(cluster.leader()).call("removeRaftVoter", request(cluster, id));
  return response.errorCode === ErrorCode.NOT_CONTROLLER ? remove(cluster, id) : response;
}

export function votersAt(cluster: Cluster, id = cluster.leader()): number[] {
  const voters = cluster.parts(id).replica.voters();
  return voters.map((voter) => voter.id);
}

export function followers(cluster: Cluster) {
  return votersAt(cluster).filter((id) => id !== cluster.leader()) as [number, number];
}
