/** A client and `quorate voter` on controllers that were formatted alone, in virtual time. */

import { VoterChanges } from "../../../cli/quorum/voter-changes.ts";
import { ownFormat } from "../../harness/controller/cluster-options.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

/** The controllers after the first `voters` are observers. */
export function quorumOf(voters: number, controllers: number, gateway?: LiveGateway) {
  const directories = new Map<number, string>();
  const live =
    gateway ??
    new LiveGateway(3, {
      controllers: Array.from({ length: controllers }, (_, index) => index + 1),
      ownFormat(shared, id) {
        const directoryId = directories.get(id);
        const source = id <= voters && directoryId === undefined ? "initial" : "leader";
        const own = ownFormat(shared, id, source, shared.controllers.slice(0, voters));
        return directoryId
          ? { ...own, document: { ...own.document, node: { id, directoryId } } }
          : own;
      },
    });
  const { cluster } = live;
  cluster.run(3000);
  const { client } = liveClient(live);
  const lines: string[] = [];
  const wait = async (delayMs: number) => cluster.run(delayMs);
  const changes = new VoterChanges(client, {
    print: (line) => lines.push(line),
    wait,
    timeoutMs: 3000,
  });
  const voterIds = () =>
    cluster
      .parts(cluster.leader())
      .replica.voters()
      .map(({ id }) => id)
      .sort();
  const follower = () => voterIds().find((id) => id !== cluster.leader())!;
  return { gateway: live, cluster, client, changes, lines, wait, voterIds, follower, directories };
}
