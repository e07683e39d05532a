/** The requests between controllers that are not part of Raft. */

import * as v from "valibot";
import { expect, test } from "vitest";
import {
  PeerMessages,
  type UnaddressedCall,
} from "../../../../src/controller/quorum/peers/peer-messages.ts";

test("equal shared requests make one call, and a later one makes the next", () => {
  const kind = { name: "ping", request: v.object({}), response: v.object({ n: v.number() }) };
  const calls: UnaddressedCall[] = [];
  const results: unknown[] = [];
  const messages = new PeerMessages((call) => calls.push(call), 1000);
  const ask = (id: number) => messages.requestShared(id, kind, (one) => results.push(one), 500);
  for (const id of [2, 2, 3]) ask(id);
  messages.onResult(calls[0]!.correlationId, new TextEncoder().encode('{"n":1}'), 0);
  messages.onResult(calls[1]!.correlationId, null, 0);
  ask(2);
  expect(calls.map(({ voterId }) => voterId)).toEqual([2, 3, 2]);
  expect(results).toEqual([{ n: 1 }, { n: 1 }, null]);
});
