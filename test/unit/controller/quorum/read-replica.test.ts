/** What the node of `quorate follow` refuses, because it has only a copy of the log. */

import { expect, test } from "vitest";
import { MAX_READY_STALENESS_MS } from "../../../../src/controller/call-data/read-replica.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";
import { joinBroker, verdict } from "../gateway-calls/http-client.ts";
import { creation } from "../kafka/requests.ts";

const READ = { kind: "read", sender: null, read: { what: "cluster" } } as const;
const REPLICA = 2;

/** A sole voter, and a read replica that has not fetched anything yet. */
function withReplica(): Cluster {
  return new Cluster({
    seed: 3,
    controllers: 2,
    properties: { "quorate.http.authentication.required": "false" },
    ownFormat(shared, id) {
      const own = ownFormat(shared, id, id === 1 ? "initial" : "leader", [shared.controllers[0]!]);
      return id === 1 ? own : { ...own, document: { ...own.document, isFollower: true } };
    },
  });
}

test("a read replica serves reads once it has a copy, and never makes a change", () => {
  const cluster = withReplica();
  expect(verdict(cluster.api(REPLICA, READ))).toBe("BROKER_NOT_AVAILABLE");
  cluster.run(3000);
  expect(verdict(cluster.api(REPLICA, READ))).toBe("result");
  const sender = { requestId: "1", host: "127.0.0.1", credentials: null };
  const write = { kind: "write", sender, api: "createTopics", body: creation("t") } as const;
  expect(verdict(cluster.api(REPLICA, write))).toBe("INVALID_REQUEST");
});

test("a read replica is ready only while its copy is current", () => {
  const cluster = withReplica();
  const readiness = () => cluster.api(REPLICA, { ...READ, requiresProgress: true }).kind;
  expect(readiness()).toBe("stalled");
  cluster.run(3000);
  expect(readiness()).toBe("result");
  cluster.kill(1);
  cluster.run(MAX_READY_STALENESS_MS + 1);
  expect([readiness(), cluster.api(REPLICA, READ).kind]).toEqual(["stalled", "result"]);
});

test("a read replica keeps its copy, and reports after 30 s that its cluster has lost records", () => {
  const cluster = withReplica();
  const details = () => cluster.status(REPLICA).faults.map(({ detail }) => detail);
  cluster.start(1);
  cluster.start(1);
  cluster.run(5000);
  const endOffset = cluster.storedEndOffset(REPLICA);
  cluster.replaceDisk(1);
  cluster.run(29_000);
  expect(details()).toEqual([]);
  cluster.run(10_000);
  expect(details()).toEqual(["committed-records: the leader is in epoch 1, and the copy in 3"]);
  expect(cluster.storedEndOffset(REPLICA)).toBe(endOffset);
});

test.each([
  ["its own record", 0, true],
  ["another record", 1, false],
])("a watch ahead of a read replica waits until the replica has %s there", (_, skewMs, goesOn) => {
  const cluster = withReplica();
  cluster.run(3000);
  const watch = { kind: "watch", sender: null, filter: { brokerId: null, topics: null } } as const;
  cluster.route = () => "fail";
  cluster.run(1000);
  joinBroker(cluster, 1);
  const image = cluster.api(1, { ...watch, position: null, maxWaitMs: 0 });
  const [offset, timeMs] = image.kind === "watched" ? image.position.split("-") : [];
  const position = `${offset}-${Number(timeMs) + skewMs}`;
  cluster.callAsPeer(1, "createTopics", creation("later"));
  const reply = cluster.call(REPLICA, { ...watch, position, maxWaitMs: 30_000 });
  cluster.run(10);
  expect(reply()).toBeNull();
  cluster.route = null;
  cluster.run(3000);
  const part = reply();
  const text = part?.kind === "watched" ? new TextDecoder().decode(part.events) : null;
  expect(text?.includes('"later"')).toBe(goesOn);
  const next = cluster.api(REPLICA, { ...watch, position, maxWaitMs: 0 });
  expect(next.kind).toBe(goesOn ? "watched" : "offset-refused");
});
