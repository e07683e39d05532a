/**
 * The response to a change of a client waits until the brokers have fetched the change, for a few
 * milliseconds at most.
 */

import { beforeEach, expect, test } from "vitest";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { creation, enveloped, fetchFrom, joinBroker } from "../kafka/requests.ts";

let cluster: Cluster;
let leader: number;
/** The connection with which broker 101 forwards requests. */
let forwarding: Stream;
/** The connection with which broker 101 fetches the metadata log. */
let fetching: Stream;

beforeEach(() => {
  cluster = new Cluster({ seed: 7 });
  cluster.format();
  leader = cluster.leader();
  forwarding = cluster.connect(leader);
  joinBroker(cluster, forwarding);
  fetching = cluster.connect(leader);
  fetch();
});

/** Sends a fetch at the end of the log, which acknowledges all records before it. */
function fetch(): void {
  const { logEndOffset, epoch } = cluster.status(leader);
  fetching.post("fetch", fetchFrom(cluster, logEndOffset, epoch, 500));
}

/** Forwards a change and runs until the broker has got its records. */
function forwardChange(): void {
  const body = creation("t");
  const inner = { api: "createTopics", version: 7, correlationId: 1, clientId: "admin" } as const;
  forwarding.post("envelope", enveloped(encodeRequest({ ...inner, body })));
  cluster.runUntil(() => fetching.frames.length > 0, "the broker gets the records");
  const { body: fetched } = decodeResponse("fetch", 18, fetching.frames.shift() as Uint8Array);
  expect(fetched.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(0);
}

test("a forwarded change gets its response when the broker fetches the records after it", () => {
  forwardChange();
  cluster.run(2);
  expect(forwarding.frames).toHaveLength(0);
  fetch();
  expect(forwarding.frames).toHaveLength(1);
});

test("a forwarded change gets its response after 3 ms if the broker does not fetch", () => {
  forwardChange();
  cluster.run(2);
  expect(forwarding.frames).toHaveLength(0);
  cluster.run(1);
  expect(forwarding.frames).toHaveLength(1);
});

test("a broker that has stopped fetching delays no response", () => {
  forwardChange();
  cluster.run(1000);
  forwarding.frames.length = 0;
  const body = creation("u");
  const inner = { api: "createTopics", version: 7, correlationId: 2, clientId: "admin" } as const;
  const startMs = cluster.nowMs;
  forwarding.call("envelope", enveloped(encodeRequest({ ...inner, body })));
  expect(cluster.nowMs - startMs).toBe(2);
});

test("a committed change gets its response at once when leadership ends", () => {
  forwardChange();
  cluster.deliver(leader, { kind: "resign" });
  const errorCodes = forwarding.frames.map(
    (frame) => decodeResponse("envelope", 0, frame).body.errorCode,
  );
  expect(errorCodes).toEqual([0]);
});
