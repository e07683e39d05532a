/**
 * A watch is refused if its client has seen changes that the cluster has lost. A position that is
 * merely old, or that a former leader does not know, must not raise that alarm.
 */

import { expect, test } from "vitest";
import { positionOfId } from "../../../../src/controller/call-data/event-id.ts";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import {
  AFTER_COMMIT,
  behindText,
} from "../../../../src/controller/requests/reads/queries/watch/watch-position.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import { onCluster } from "../authorization/permission-row.ts";
import { guardedCluster, HttpClient, verdict } from "../gateway-calls/http-client.ts";
import { NO_RETENTION } from "../storage/snapshot-cluster.ts";

function watchOf({ sender }: HttpClient, position: string | null, brokerId: number | null = null) {
  const filter = { brokerId, topics: null };
  return { kind: "watch", sender, filter, position, maxWaitMs: 0 } as const;
}

function outcomeOf(reply: ApiReply): string {
  if (reply.kind === "offset-refused" && reply.isLost) return "lost";
  if (reply.kind !== "watched") return verdict(reply);
  return new TextDecoder().decode(reply.events).includes('"IMAGE"') ? "image" : "continued";
}

function currentId(client: HttpClient) {
  const reply = client.ask(watchOf(client, null));
  if (reply.kind !== "watched") throw new Error(JSON.stringify(reply));
  const [offset = 0, timeMs = 0] = reply.position.split("-").map(Number);
  return { id: reply.position, offset, timeMs };
}

function outcomeAt(client: HttpClient, position: string, brokerId?: number): string {
  return outcomeOf(client.ask(watchOf(client, position, brokerId)));
}

test("a position is lost if it is beyond the log, or if the log has another record there", () => {
  const admin = new HttpClient(guardedCluster());
  const { id, offset, timeMs } = currentId(admin);
  const positions = [id, `${offset}`, `${offset + 1}`, `${offset}-${timeMs + 1}`];
  expect(positions.map((position) => outcomeAt(admin, position))).toEqual([
    "continued",
    "continued",
    "lost",
    "lost",
  ]);
});

test("an incomplete update that must reach an offset beyond the log begins again", () => {
  const admin = new HttpClient(guardedCluster());
  const position = { ...positionOfId(currentId(admin).id)!, ...AFTER_COMMIT };
  const outcomes = [0, 1].map((ahead) =>
    outcomeAt(admin, behindText({ ...position, minCommitEndOffset: position.endOffset + ahead })),
  );
  expect(outcomes).toEqual(["continued", "image"]);
});

test("a cleaned position, or another timestamp at the start of the log, only costs an image", () => {
  const cluster = guardedCluster({ properties: NO_RETENTION });
  const admin = new HttpClient(cluster);
  const old = currentId(admin);
  admin.newClient("User:a");
  const { offset, timeMs } = currentId(admin);
  const action = { what: "create", endOffset: offset + 1 } as const;
  admin.ask({ kind: "snapshot", sender: null, action });
  cluster.runUntil(() => cluster.parts(1).log.startOffset === offset + 1, "the log is cleaned");
  const positions = [old.id, `${offset}-${timeMs}`, `${offset}-${timeMs + 1}`];
  expect(positions.map((id) => outcomeAt(admin, id))).toEqual(["image", "continued", "image"]);
});

test("a replaced leader does not call the position of its successor lost", () => {
  const cluster = guardedCluster({ controllers: 3 });
  const admin = new HttpClient(cluster);
  const { offset } = currentId(admin);
  cluster.route = () => "lose";
  cluster.run(10);
  expect(outcomeAt(admin, `${offset + 50}`)).toBe("not-controller");
});

test.each([
  ["a broker's own watch", "User:admin", 7, ["broker-ahead"], "image"],
  ["a watch without a broker ID", "User:admin", undefined, [], "lost"],
  ["a watch without a broker's permission", "User:a", 7, [], "lost"],
])("what follows if %s is ahead", (_, principal, brokerId, faults, outcomeIfAllowed) => {
  const results = ["false", "true"].map((isAllowed) => {
    const properties = { "quorate.broker.truncation.enable": isAllowed };
    const cluster = guardedCluster({ properties });
    const admin = new HttpClient(cluster);
    admin.allow({ ...onCluster(AclOperation.READ), principal: "User:a" });
    const client = principal === "User:admin" ? admin : admin.newClient(principal);
    const outcome = outcomeAt(client, "9999", brokerId);
    return [outcome, cluster.status(1).faults.map(({ name }) => name)];
  });
  expect(results).toEqual([
    ["lost", faults],
    [outcomeIfAllowed, []],
  ]);
});
