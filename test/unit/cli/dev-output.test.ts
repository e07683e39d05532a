/** What `quorate dev` prints of Wrangler's output. */

import { expect, test } from "vitest";
import { wranglerFilter } from "../../../cli/deploy/dev-output.ts";

const uncaught = (message: string): string[] => [
  `\x1b[31m✘ \x1b[41;31m[\x1b[41;97mERROR\x1b[41;31m]\x1b[0m \x1b[1mUncaught Error: ${message} \x1b[0m`,
  "",
  "      at close (index.js:1:2)",
  "",
];

function printed(lines: readonly string[]): string[] {
  return lines.map(wranglerFilter("text")).flatMap((line) => line?.replace(/^[\d:]{8} /, "") ?? []);
}

test("deliberate restarts and disconnected clients are omitted, and other errors are printed in full", () => {
  expect(
    printed([
      ...uncaught("Expected restart: controller 2 is deleted"),
      ...uncaught("controller 1 aborted: topic Expected restart: x"),
      "Warning: A promise was resolved or rejected from a different request context than the one it was created in.",
      "    at Object.resolve (<anonymous>)",
      ...uncaught("Cannot handle call: Expected restart: the controller parks"),
    ]),
  ).toEqual([
    "✘ [ERROR] Uncaught Error: controller 1 aborted: topic Expected restart: x ",
    "",
    "      at close (index.js:1:2)",
    "",
  ]);
});

test("events become sentences that name their cluster, and requests are omitted", () => {
  const events = [
    { event: "cluster-changed", cluster: "default", change: "register", state: "active" },
    { event: "request", status: 201 },
    { event: "broker-unfenced", brokerId: 11, cluster: "staging" },
    { event: "cluster-changed", cluster: "default", change: "set-voters", state: "active" },
    { event: "cluster-changed", cluster: "default", change: "delete", state: "purged" },
  ];
  expect(
    printed([
      "[wrangler:info] Ready on http://127.0.0.1:8787",
      "[wrangler:info] POST /kafka/v3/clusters 201 Created (192ms)",
      ...events.map((event) => JSON.stringify(event)),
    ]),
  ).toEqual([
    "[wrangler:info] Ready on http://127.0.0.1:8787",
    "created the cluster named default",
    "[staging] broker 11 joined",
    "purged the cluster named default",
  ]);
});
