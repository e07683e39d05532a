/** The number of peer calls in flight must be bounded. */

import { expect, test } from "vitest";
import { broken, view } from "../histories.ts";
import { BoundedPeerCalls } from "./bounded-peer-calls.ts";

test("48 peer calls in flight are accepted", () => {
  new BoundedPeerCalls().onReplica(view({ openCalls: 48 }));
});

test("49 peer calls in flight are reported", () => {
  expect(broken(() => new BoundedPeerCalls().onReplica(view({ id: 3, openCalls: 49 })))).toEqual([
    "bounded-peer-calls",
    "3 has 49 peer calls in flight",
  ]);
});
