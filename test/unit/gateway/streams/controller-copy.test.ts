/** The download of one controller's log, which may change between two chunks. */

import { expect, test } from "vitest";
import type { CopyFacts } from "../../../../src/controller/call-data/restore.ts";
import { readBatches } from "../../../../src/protocol/record-batch.ts";
import { registration } from "../../controller/kafka/requests.ts";
import { uuid } from "../../state/cluster-state.ts";
import { LiveGateway } from "../live-gateway.ts";

const start = () => LiveGateway.formatted(11, { controllers: [1] });

async function download(gateway: LiveGateway) {
  const response = await gateway.raw(`${gateway.clusterPath}/quorum/members/1/copy`);
  const bytes = new Uint8Array(await response.arrayBuffer());
  const logStart = bytes.indexOf("\n".charCodeAt(0)) + 1;
  const header = JSON.parse(new TextDecoder().decode(bytes.subarray(0, logStart)));
  return { header, batches: [...readBatches(bytes.subarray(logStart))] };
}

test("a copy ends where its header says, although the log grows during the download", async () => {
  const gateway = start();
  const { endOffset } = gateway.cluster.parts(1).log;
  gateway.intercept = (call, request) => {
    if (request.kind === "copy" && request.range.what === "log")
      gateway.cluster.callAsPeer(1, "brokerRegistration", registration(gateway.cluster, 101));
    return call();
  };
  const { header, batches } = await download(gateway);
  expect([header.end_offset, batches.at(-1)?.lastOffset]).toEqual([endOffset, endOffset - 1]);
});

test.each<[string, (facts: CopyFacts) => Partial<CopyFacts>]>([
  ["another disk", () => ({ directoryId: uuid(9) })],
  ["another last epoch", ({ end }) => ({ end: { ...end, epoch: end.epoch + 1 } })],
  ["a shorter log", ({ end }) => ({ end: { ...end, endOffset: end.endOffset - 1 } })],
  ["another snapshot", ({ end }) => ({ snapshot: { ...end, sizeBytes: 1 } })],
])("a download fails if the controller gets %s meanwhile", async (_, change) => {
  const gateway = start();
  gateway.intercept = (call, request) => {
    const reply = call();
    if (request.kind !== "copy" || request.range.what !== "log" || reply.kind !== "copy")
      return reply;
    return { ...reply, facts: { ...reply.facts, ...change(reply.facts) } };
  };
  await expect(download(gateway)).rejects.toThrow("The log of controller 1 has changed.");
});

test("a copy does not call its source unprotected if the controller does not say", async () => {
  const gateway = await LiveGateway.secured(11, { controllers: [1] });
  gateway.intercept = (call) => {
    const reply = call();
    if (reply.kind !== "status") return reply;
    const { protection: _, ...status } = reply.status;
    return { ...reply, status };
  };
  const { header } = await download(gateway);
  expect([header.is_authentication_required, header.has_authorizer]).toEqual([true, undefined]);
});

test.each(["createdMs", "sizeBytes"] as const)(
  "a backup fails if it would continue with another controller's snapshot, whose %s differs",
  async (field) => {
    const gateway = start();
    gateway.intercept = (call, request) => {
      const reply = call();
      const isChunk = request.kind === "snapshot" && request.action.what === "read";
      if (!isChunk || reply.kind !== "snapshot-part" || reply.bytes.length === 0) return reply;
      return { ...reply, snapshot: { ...reply.snapshot, [field]: reply.snapshot[field] + 1 } };
    };
    const response = await gateway.raw(`${gateway.clusterPath}/backup`);
    await expect(response.arrayBuffer()).rejects.toThrow("The active controller has changed.");
  },
);

test("only a voter is asked for a copy, because a call to another ID would create an object", async () => {
  const gateway = start();
  expect((await gateway.get("/quorum/members/2/copy")).body.message).toBe(
    "Voter 2 cannot be found.",
  );
  expect(gateway.requests.filter(({ kind }) => kind === "copy")).toEqual([]);
});
