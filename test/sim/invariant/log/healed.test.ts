import { expect, test } from "vitest";
import type { FinalReplica } from "../../world/observation.ts";
import { broken, finalReplica, finalWorld } from "../histories.ts";
import { Healed } from "./healed.ts";

function endWith(overrides: Partial<FinalReplica>): void {
  new Healed().onEnd(finalWorld({ replicas: [finalReplica(overrides)] }));
}

test("a controller without faults and damage is accepted", () => {
  endWith({});
});

test("a fault that remains is reported", () => {
  expect(broken(() => endWith({ faults: ["log-damaged"] }))).toEqual([
    "healed",
    "1 still reports log-damaged",
  ]);
});

test("damage that the controller has not found is reported", () => {
  expect(broken(() => endWith({ damage: "a row is missing" }))).toEqual([
    "healed",
    "the database of 1 is still damaged: a row is missing",
  ]);
});
