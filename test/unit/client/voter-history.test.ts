/** Changes of the voters and joining nodes in `quorate log`, `why voters` and `status --at`. */

import { expect, test } from "vitest";
import { explainVoters } from "../../../cli/inspection/history.ts";
import { logLines } from "../../../cli/inspection/log.ts";
import { readPastStatus } from "../../../cli/inspection/status.ts";
import type { LogRecordType } from "../../../client/generated/types.ts";
import type { KafkaQuorum, QuorateClient } from "../../../client/quorate-client.ts";
import { joiningNodes } from "../../../client/sentences/voters.ts";
import { BASE_PORT, ownFormat } from "../../harness/controller/cluster-options.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";
import { quorumOf } from "./voter-quorum.ts";

const TYPES: LogRecordType[] = ["KRAFT_VERSION", "KRAFT_VOTERS"];
const TIME = /\d{4}-[\d-]+T[\d:.]+Z/g;

/** Without offsets and times. */
async function sentences(client: QuorateClient, types?: LogRecordType[]): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of logLines(client, { follow: false, types }))
    lines.push(line.split(" ").slice(2).join(" "));
  return lines;
}

async function why(client: QuorateClient, limit = 10, offset?: number): Promise<string> {
  const at = offset === undefined ? undefined : { offset };
  return (await explainVoters(client, { limit, at })).lines.join("\n").replaceAll(TIME, "<time>");
}

/** Controller 3 has joined 1 and 2, controller 2 has moved, and 1 has left. */
async function changedQuorum() {
  const { gateway, cluster, client, changes } = quorumOf(2, 3);
  await changes.add(3);
  const addedOffset = (await client.log.batch()).value.newest_offset;
  await changes.lead(3);
  cluster.start(2, { "advertised.listeners": `QUORUM://moved:${BASE_PORT + 2}` });
  cluster.run(5000);
  const token = await gateway.makeToken("User:admin");
  await liveClient(gateway, { token }).client.quorum.removeVoter(1);
  cluster.run(1000);
  return { cluster, client, addedOffset };
}

test("quorate log names the voter that has changed and the principal, also with a filter", async () => {
  const { client } = await changedQuorum();
  const expected = [
    "controller 3 became a voter: the voters are now 1, 2, 3",
    "controller 2 got a new address",
    "controller 1 was removed from the voters: the voters are now 2, 3, by User:admin",
  ];
  expect((await sentences(client)).filter((line) => /voter|address/.test(line))).toEqual(expected);
  expect((await sentences(client, TYPES)).slice(1)).toEqual(expected);
});

test("quorate why voters lists the changes with their requests, and the controller that observes", async () => {
  const { client, addedOffset } = await changedQuorum();
  expect(await why(client)).toMatchInlineSnapshot(`
    "Voters: 2, 3.
    Controller 1 has caught up, but is not a voter yet.

    OFFSET  TIME                      CHANGE
    23      <time>  controller 1 was removed from the voters: the voters are now 2, 3
                                        because User:admin sent RemoveRaftVoter over HTTP (recorded)
    18      <time>  controller 2 got a new address
                                        because User:ANONYMOUS sent UpdateRaftVoter over the Kafka protocol (recorded)
    11      <time>  controller 3 became a voter: the voters are now 1, 2, 3
                                        because User:ANONYMOUS sent AddRaftVoter over HTTP (recorded)
    2       <time>  the voters 1, 2 were written to the log"
  `);
  expect(await why(client, 1, addedOffset)).toMatchInlineSnapshot(`
    "As of offset 13 (<time>)
    Voters: 1, 2, 3.

    OFFSET  TIME                      CHANGE
    11      <time>  controller 3 became a voter: the voters are now 1, 2, 3
                                        because User:ANONYMOUS sent AddRaftVoter over HTTP (recorded)
    There are older changes. Use --limit to show more."
  `);
});

test("the status at an offset has the voters of that offset, not those of the last election", async () => {
  const { client, addedOffset } = await changedQuorum();
  expect((await readPastStatus(client, { offset: addedOffset })).lines).toContain(
    "Voters              1, 2, 3; their lag is not recorded",
  );
});

test("after a cleaning, a change is compared with the voters of the snapshot", async () => {
  const properties = { "metadata.max.retention.bytes": "0", "quorate.cleaning.interval.ms": "100" };
  const gateway = new LiveGateway(3, {
    properties,
    ownFormat: (all, id) => ownFormat(all, id, "initial"),
  });
  const { cluster, client, changes } = quorumOf(3, 3, gateway);
  await changes.lead(1);
  const { endOffset } = cluster.parts(1).log;
  cluster.api(1, { kind: "snapshot", sender: null, action: { what: "create", endOffset } });
  cluster.runUntil(() => cluster.parts(1).log.startOffset === endOffset, "the log is cleaned");
  await changes.remove(3);
  const sets = await client.quorum.listVoterSets({ pageSize: 1 }).all();
  expect(sets.map(({ offset, voter_ids, change }) => [offset, voter_ids, change])).toEqual([
    [endOffset, [1, 2], { added_ids: [], removed_ids: [3], moved_ids: [] }],
    [endOffset - 1, [1, 2, 3], undefined],
  ]);
  expect(await why(client)).toContain(`Changes up to offset ${endOffset - 1} are not retained.`);
});

test("a static quorum has no voters in its log until the upgrade", async () => {
  const gateway = new LiveGateway(3, { ownFormat: (all, id) => ownFormat(all, id, "static") });
  const { client } = quorumOf(3, 3, gateway);
  expect(await why(client)).toBe(
    "This quorum is static: its voters are set in controller.quorum.voters, so the log has no history of them.",
  );
  const admin = liveClient(gateway, { token: await gateway.makeToken("User:admin") }).client;
  await admin.features.update({ data: [{ feature_name: "kraft.version", level: 1 }] });
  expect((await sentences(client)).at(-1)).toBe(
    "feature kraft.version was set to level 1, the voters 1, 2, 3 were written to the log, by User:admin",
  );
});

test("joining nodes are the observers that fetch and are no brokers, with their share of the log", () => {
  const replica = (replica_id: number, log_end_offset: number, fetchMs = 50_000) => ({
    replica_id,
    log_end_offset,
    last_fetch_timestamp_ms: fetchMs,
    last_caught_up_timestamp_ms: -1,
  });
  const quorum = {
    high_watermark: 5000,
    voters: [replica(1, 5000), replica(2, -1, -1)],
    observers: [
      replica(0, -1),
      replica(2, 4999),
      replica(4, 5000),
      replica(5, 9, 1000),
      replica(11, 9),
    ],
  } as unknown as KafkaQuorum;
  const nodes = joiningNodes(quorum, { brokerIds: [11], controllerIds: [1, 2, 4, 5] });
  expect(nodes.map(({ text }) => text)).toEqual([
    "Controller 2 with a new directory is catching up: offset 4,999 of 5,000 (99 %).",
    "Controller 4 has caught up, but is not a voter yet.",
    "Node 0 is catching up: offset 0 of 5,000 (0 %).",
  ]);
});
