/**
 * Tasks and the application of records that continue in later events, because the work budget of an
 * event is spent.
 */

import { describe, expect, it } from "vitest";
import type { Steps } from "../../../../src/base/steps.ts";
import type { ControllerParts } from "../../../../src/controller/node/controller-parts.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import {
  guardedCluster,
  HttpClient,
  joinBroker,
  requestsOf,
  verdict,
} from "../gateway-calls/http-client.ts";
import { creation, heartbeat } from "../kafka/requests.ts";

/** Each event makes one step. */
const workBudget = 1;
const CHANGE = { type: "noOp", version: 0, data: {} } as const;

/** A change that continues until `isReady` returns true, and then writes a record. */
function* change(parts: ControllerParts, isReady: () => boolean): Steps<void> {
  while (!isReady()) {
    parts.budget.spend(1);
    yield;
  }
  parts.leadership.active!.pipeline.append({ records: [CHANGE], atomic: true });
}

/**
 * Interrupts a change at the controller, so that all others wait. The returned function lets it
 * end.
 */
function occupy(cluster: Cluster, id: number): () => void {
  let isReady = false;
  const parts = cluster.parts(id);
  parts.scheduler.schedule({ lane: "client", run: () => change(parts, () => isReady) });
  return () => {
    isReady = true;
  };
}

describe("a state that trails the log", () => {
  it("an access token is accepted by each kind of request as soon as its creation is acknowledged", () => {
    const properties = { "super.users": "User:admin;User:root" };
    // The revocation passes authentication, and fails because it names the last token of the
    // administrator.
    const expected = ["BROKER", "POLICY_VIOLATION", "authenticated", "result", "result", "log"];
    for (const [i, kind] of expected.entries()) {
      const cluster = guardedCluster({ workBudget, properties });
      const root = new HttpClient(cluster).newClient("User:root");
      expect(cluster.parts(root.target).log.isApplied).toBe(false);
      const reply = cluster.api(root.target, requestsOf(root)[i]!);
      expect(reply.kind === "written" ? "BROKER" : verdict(reply)).toBe(kind);
    }
  });

  it("metrics are refused as soon as the revocation of the access token is acknowledged", () => {
    const properties = { "super.users": "User:admin;User:root" };
    const cluster = guardedCluster({ workBudget, properties });
    const admin = new HttpClient(cluster);
    const root = admin.newClient("User:root");
    const ask = (): string => verdict(root.ask({ kind: "metrics", sender: root.sender }));
    expect(ask()).toBe("metrics");
    const tokenId = root.sender.credentials?.tokenId ?? "";
    expect(admin.change({ what: "revoke", tokenId }).kind).toBe("token-changed");
    expect(ask()).toBe("unauthenticated");
  });
});

it("a large change is decoded and written while a read is interrupted", () => {
  const cluster = new Cluster({ seed: 7, controllers: 1, workBudget: 100 });
  cluster.format();
  const { scheduler, budget } = cluster.parts(1);
  const stream = cluster.connect(1);
  function* endless(): Steps<void> {
    for (;;) yield void budget.spend(100);
  }
  scheduler.schedule({ lane: "read", owner: "alice", run: endless });
  const configs = [{ name: "long", value: "v".repeat(2000) }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  cluster.deliver(1, { kind: "tick" }, stream.event("incrementalAlterConfigs", { resources }));
  for (let i = 0; i < 20; i++) cluster.deliver(1, { kind: "tick" });
  expect([stream.frames.length, scheduler.isInterrupted("read")]).toEqual([1, true]);
});

describe("an interrupted change", () => {
  it("a request whose timeout passes while it waits is not executed", () => {
    const cluster = new Cluster({ seed: 7, controllers: 1, workBudget });
    cluster.format();
    const finish = occupy(cluster, 1);
    const body = creation("late", 100);
    const reply = cluster.call(1, { kind: "write", sender: null, api: "createTopics", body });
    cluster.nowMs += 100;
    finish();
    cluster.run(10);
    expect(reply()).toMatchObject({ kind: "refused", error: "REQUEST_TIMED_OUT" });
    expect(cluster.parts(1).metadata.view().topicByName("late")).toBeNull();
  });

  it("a heartbeat renews the session if it arrives before the controller handles the overdue check", () => {
    const cluster = new Cluster({ seed: 7, controllers: 1 });
    cluster.format();
    joinBroker(cluster, 1);
    cluster.run(8900);
    const broker = cluster.parts(1).metadata.view().broker(101)!;
    const stream = cluster.connect(1);
    cluster.nowMs += 2000;
    cluster.deliver(
      1,
      { kind: "tick" },
      stream.event("brokerHeartbeat", heartbeat(101, BigInt(broker.epoch))),
    );
    cluster.run(10);
    expect(cluster.logged.filter(({ event }) => event === "broker-fenced")).toEqual([]);
  });

  it("requests that are handled as soon as they arrive do not starve those that wait", () => {
    const cluster = new Cluster({ seed: 7, controllers: 1, workBudget });
    cluster.format();
    cluster.run(100);
    const parts = cluster.parts(1);
    let steps = 0;
    parts.scheduler.schedule({ lane: "client", run: () => change(parts, () => ++steps > 9) });
    const consistency = { kind: "min-offset", offset: 0, anywhere: true } as const;
    for (let callId = 1; callId <= 10; callId++) {
      const read = { what: "topic", name: `t${callId}` } as const;
      const request = { kind: "read", sender: null, read, consistency } as const;
      cluster.deliver(1, { kind: "api", callId, request }, { kind: "tick" });
    }
    expect(steps).toBe(10);
  });
});
