/** The states in which the longest turn of a controller is measured. */

import { expect, test } from "vitest";
import { QUORUM_STATES } from "../stability/measure.ts";
import { type Measured, measureTurns, STATE_NAMES } from "./measure.ts";

test("every state can be reached and ends", () => {
  const measured: Measured[] = [];
  measureTurns({ topics: 30, partitionsOfEach: 2 }, [], (one) => measured.push(one));
  expect(measured.map(({ state }) => state)).toEqual(STATE_NAMES);
  expect(measured.filter(({ turns }) => turns === null)).toEqual([]);
});

test("only states whose name contains one of the words are measured", () => {
  const names: string[] = [];
  measureTurns({ topics: 3, partitionsOfEach: 1 }, ["stops", "list of"], ({ state }) => {
    names.push(state);
  });
  expect(names).toEqual(["one of three brokers stops", "list of topics after all were deleted"]);
});

test("the leader changes are counted in every state whose turns are measured", () => {
  expect(Object.keys(QUORUM_STATES)).toEqual(STATE_NAMES);
});
