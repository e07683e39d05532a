/** An event must not access the storage more often than its budget and a constant allow. */

import { expect, test } from "vitest";
import { broken, view } from "../histories.ts";
import { BoundedWork } from "./bounded-work.ts";

test("an event may exceed its budget by a constant", () => {
  new BoundedWork().onReplica(view({ work: 1010, workBudget: 10 }));
});

test("an event that exceeds its budget by more is reported", () => {
  const long = view({ id: 2, work: 1011, workBudget: 10 });
  expect(broken(() => new BoundedWork().onReplica(long))).toEqual([
    "bounded-work",
    "an event of 2 accesses its storage 1011 times with a budget of 10",
  ]);
});
