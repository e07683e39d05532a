/** How the benchmark finds the active controller. */

import { createServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { FrameSplitter } from "../../../src/protocol/frame-splitter.ts";
import { encodeResponseFrame, readRequest } from "../../../src/protocol/request-frame.ts";
import {
  activeMember,
  duringOneLeadership,
  type KafkaSide,
  type Member,
} from "../../harness/side/kafka-side.ts";

test("of two controllers that claim to lead, the one with the newer epoch is active", async () => {
  const members = [await member(1, 7), await member(2, 8), await member(3, null)];
  expect((await activeMember(sideOf(members))).id).toBe(2);
});

test("a controller that is not running is not asked whether it leads", async () => {
  const members = [{ ...(await member(1, 9)), pid: null }, await member(2, 8)];
  expect((await activeMember(sideOf(members))).id).toBe(2);
});

test("a leader that responds slowly is found", async () => {
  expect((await activeMember(sideOf([await member(1, 7, 600)]))).id).toBe(1);
});

test("a measurement during a failover is repeated on the new leader", async () => {
  let leader = { id: 1, epoch: 7 };
  const epochOf = (id: number) => () => (leader.id === id ? leader.epoch : null);
  const side = sideOf([await member(1, epochOf(1)), await member(2, epochOf(2))]);
  const asked: number[] = [];
  const measured = await duringOneLeadership(side, async ({ id }) => {
    asked.push(id);
    if (asked.length === 1) leader = { id: 2, epoch: 8 };
    if (asked.length === 2) throw new Error("Cannot create a topic: NOT_CONTROLLER");
    return asked.length;
  });
  expect(asked).toEqual([1, 2, 2]);
  expect(measured).toBe(3);
});

test("a failure without a new leader is reported as it was, not as a missing leader", async () => {
  const member1 = await member(1, 7);
  let pid: number | null = process.pid;
  const side = sideOf([
    {
      ...member1,
      get pid() {
        return pid;
      },
    },
  ]);
  const failing = duringOneLeadership(side, async () => {
    pid = null;
    throw new Error("the connection was closed under load");
  });
  await expect(failing).rejects.toThrow("the connection was closed under load");
});

test("a failure without a failover is not retried", async () => {
  const side = sideOf([await member(1, 7)]);
  let tries = 0;
  const failing = duringOneLeadership(side, async () => {
    tries += 1;
    throw new Error("the connection was closed under load");
  });
  await expect(failing).rejects.toThrow("the connection was closed under load");
  expect(tries).toBe(1);
});

test("without any running controller there is no wait for a leader", async () => {
  const side = sideOf([{ ...(await member(1, 9)), pid: null }]);
  await expect(activeMember(side)).rejects.toThrow("No controller of apache runs");
});

function sideOf(members: readonly Member[]): KafkaSide {
  const close = async (): Promise<void> => {};
  return { name: "apache", clusterId: "unused", members, restartInspected: null, close };
}

/** A controller that can only report the epoch in which it leads. */
async function member(
  id: number,
  ownEpoch: number | null | (() => number | null),
  delayMs = 0,
): Promise<Member> {
  const epochNow = () => (typeof ownEpoch === "function" ? ownEpoch() : ownEpoch);
  const server = createServer((socket) => {
    const splitter = new FrameSplitter(1024);
    socket.on("data", (bytes: Buffer) => {
      for (const frame of splitter.push(bytes)) {
        const response = describeQuorum(frame, id, epochNow());
        setTimeout(() => socket.writable && socket.write(response), delayMs);
      }
    });
  });
  onTestFinished(() => void server.close());
  const nothing = async (): Promise<void> => {};
  return { id, port: await portOf(server), pid: process.pid, kill: nothing, start: nothing };
}

function describeQuorum(frame: Uint8Array, leaderId: number, ownEpoch: number | null): Uint8Array {
  const { version, correlationId } = readRequest(frame);
  const partition = {
    partitionIndex: 0,
    errorCode: ownEpoch === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE,
    leaderId,
    leaderEpoch: ownEpoch ?? 0,
    highWatermark: 0n,
    currentVoters: [],
    observers: [],
  };
  const topics = [{ topicName: "__cluster_metadata", partitions: [partition] }];
  return encodeResponseFrame(APIS.describeQuorum, version, correlationId, { topics });
}

function portOf(server: Server): Promise<number> {
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => {
      resolve((server.address() as { port: number }).port);
    });
  });
}
