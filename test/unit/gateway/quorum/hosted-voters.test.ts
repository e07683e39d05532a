/**
 * On Cloudflare, the gateway creates and erases the storage of controllers. It must never erase a
 * controller that is a voter, or could become one again.
 */

import { expect, test, vi } from "vitest";
import type { QuorumDescription } from "../../../../src/controller/call-data/read-result.ts";
import type { LifecycleReply } from "../../../../workers/bindings/lifecycle.ts";
import type { ControllerHost } from "../../../../workers/gateway/quorum/controller-transport.ts";
import { uuid } from "../../state/cluster-state.ts";
import { LiveGateway } from "../live-gateway.ts";

async function hosted() {
  const host = {
    create: vi.fn(async (): Promise<LifecycleReply> => ({ kind: "occupied" })),
    delete: vi.fn<ControllerHost["delete"]>(async () => ({ kind: "deleted", hadStorage: true })),
    regionOf: async () => null,
    onVotersChanged: async () => {},
  };
  const gateway = await LiveGateway.secured(11, { host });
  gateway.cluster.run(100);
  const follower = (gateway.cluster.leader() % 3) + 1;
  const add = (body: object, headers = {}) => gateway.ask("POST", "/quorum/voters", body, headers);
  const remove = (path: number | string, headers = {}) =>
    gateway.ask("DELETE", `/quorum/voters/${path}`, undefined, headers);
  /** Changes the descriptions of the quorum that the gateway reads from now on. */
  const describe = (change: (quorum: QuorumDescription) => Partial<QuorumDescription>) => {
    gateway.intercept = (call) => {
      const reply = call();
      if (reply.kind !== "result" || reply.result.what !== "quorum") return reply;
      const { quorum } = reply.result;
      return { ...reply, result: { ...reply.result, quorum: { ...quorum, ...change(quorum) } } };
    };
  };
  return { gateway, host, follower, add, remove, describe };
}

test("a removed voter is erased only once its removal is committed", async () => {
  const { host, follower, remove, describe } = await hosted();
  let hasCommittedVoters = false;
  describe(() => ({ hasCommittedVoters }));
  expect((await remove(follower)).body.message).toContain("is not committed yet");
  expect(host.delete).not.toHaveBeenCalled();
  hasCommittedVoters = true;
  expect((await remove(follower)).status).toBe(204);
  expect(host.delete.mock.calls).toEqual([[follower, undefined]]);
});

test("a removed voter is not erased if another request has added it again", async () => {
  const { host, follower, remove, describe } = await hosted();
  let first: QuorumDescription | undefined;
  describe((quorum) => {
    first ??= quorum;
    return first;
  });
  await remove(follower);
  expect(host.delete).not.toHaveBeenCalled();
});

test("a removal erases neither an unknown controller nor one with another directory ID", async () => {
  const { host, follower, remove } = await hosted();
  expect((await remove(9)).status).toBe(404);
  expect((await remove(`${follower}?directory_id=${uuid(9)}`)).status).toBe(404);
  expect(host.delete).not.toHaveBeenCalled();
  host.delete.mockResolvedValue({ kind: "held" });
  expect((await remove(follower)).body.message).toContain("cannot be deleted yet");
  expect((await remove(`${follower}?directory_id=${uuid(9)}`)).status).toBe(404);
  expect(host.delete).toHaveBeenCalledTimes(1);
});

test("old storage is erased for a new controller, unless that has become a voter meanwhile", async () => {
  const { host, add, describe } = await hosted();
  describe(({ voters }) =>
    host.create.mock.calls.length === 1 ? { voters: [{ ...voters[0]!, replicaId: 4 }] } : {},
  );
  await add({ controller_id: 4 });
  expect([host.create.mock.calls.length, host.delete.mock.calls]).toEqual([1, []]);
  describe(() => ({}));
  expect((await add({ controller_id: 4 })).body.message).toContain("storage of a former voter");
  expect(host.delete.mock.calls).toEqual([[4, undefined]]);
});

test("old storage is not erased while a change of the voters that began meanwhile is uncommitted", async () => {
  const { host, add, describe } = await hosted();
  describe(() => ({ hasCommittedVoters: host.create.mock.calls.length === 0 }));
  expect((await add({ controller_id: 4 })).body.message).toContain("is not committed yet");
  expect([host.create.mock.calls.length, host.delete.mock.calls]).toEqual([1, []]);
});

test("a waiting controller whose port a voter has taken is erased by its directory ID", async () => {
  const { host, add } = await hosted();
  const waiting = { directoryId: uuid(4), host: "127.0.0.1", port: 9094 };
  host.create.mockResolvedValueOnce({ kind: "joining", ...waiting });
  await add({ controller_id: 4 });
  expect(host.delete.mock.calls).toEqual([[4, uuid(4)]]);
});

test("no controller is created with the ID of a voter or a broker, a foreign port, or without ALTER", async () => {
  const { gateway, host, add } = await hosted();
  await gateway.join(101);
  const asAlice = { Authorization: `Bearer ${await gateway.makeToken("User:alice")}` };
  const answers = [
    await add({ controller_id: 1 }),
    await add({ controller_id: 101 }),
    await add({ controller_id: 4, port: 9092 }),
    await add({ controller_id: 4, port: 9102 }),
    await add({ controller_id: 4, port: 9094 }),
    await add({ controller_id: 4 }, asAlice),
  ];
  expect(answers.map(({ status }) => status)).toEqual([409, 400, 400, 400, 400, 403]);
  expect([host.create.mock.calls, host.delete.mock.calls]).toEqual([[], []]);
});
