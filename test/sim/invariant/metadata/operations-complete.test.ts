/** After the faults, an operation may wait only for a documented reason that really applies. */

import { beforeEach, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { COPY, change, MinimumHistory, minimum, SHRINK } from "../../min-isr/minimum-histories.ts";
import { broken, record, TOPIC_A } from "../histories.ts";
import { OperationsComplete } from "./operations-complete.ts";

type Operation = Extract<NewRecord, { type: "operation" }>["data"];

const AT = { topicId: TOPIC_A, partitionIndex: 0 };
const MOVES = [{ ...AT, from: [1], to: [2], isLastStep: true, startedMs: 0 }];
const OFFLINE = change(0, { isr: [], leader: -1 });
const FAILED_DISK = record("brokerRegistrationChange", { brokerId: 2, logDirs: [TOPIC_A] });
const OUTAGE = "Partitions would refuse producers. Start it again with --accept outage.";
const found = (fact: string) => ["operations-complete", `the rebalance ${fact}`];

let invariant: OperationsComplete;
let history: MinimumHistory;

beforeEach(() => {
  invariant = new OperationsComplete();
  history = new MinimumHistory(invariant);
});

function stuck(operation: Operation): void {
  history.commit(
    record("operation", { description: "the rebalance", state: "running", ...operation }),
  );
  invariant.onOperationStuck();
}

test.each([
  ["The partition has no leader.", OFFLINE],
  ["Another client is reassigning the partition to 2.", COPY],
  ["Broker 2 has a failed log directory.", FAILED_DISK],
  [OUTAGE, minimum("2")],
  [OUTAGE, SHRINK],
])("the reason '%s' is reported until the records bear it out", (reason, cause) => {
  const blockers = [{ ...AT, reason }];
  expect(broken(() => stuck({ blockers }))).toEqual(
    found(`waits for orders-0 with a reason that does not apply: ${reason}`),
  );
  history.commit(cause);
  stuck({ blockers });
});

test("a reason that no rule explains is reported", () => {
  expect(broken(() => stuck({ blockers: [{ ...AT, reason: "Not today." }] }))).toEqual(
    found("waits for orders-0 with a reason that is not documented: Not today."),
  );
});

test.each([
  ["its partition is offline", OFFLINE],
  ["its destination has a failed disk", FAILED_DISK],
])("a move that does not finish is reported unless %s", (_, cause) => {
  history.commit(COPY);
  expect(broken(() => stuck({ moves: MOVES }))).toEqual(
    found("does not finish its move of orders-0"),
  );
  history.commit(cause);
  stuck({ moves: MOVES });
});

test("a paused operation may wait for its operator", () => {
  stuck({
    state: "paused",
    blockers: [{ ...AT, reason: "Another client has changed the target." }],
  });
});
