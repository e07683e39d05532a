/** Outside a hold, each topic must have the min.insync.replicas that its users have set. */

import { beforeEach, describe, expect, test } from "vitest";
import {
  COPIED,
  COPY,
  change,
  MinimumHistory,
  minimum,
  SHRINK,
} from "../../min-isr/minimum-histories.ts";
import { GRACE_MS } from "../../world/grace.ts";
import type { MinimumRequest } from "../../world/observation.ts";
import { broken, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { MinimumsAsSet } from "./minimums-as-set.ts";

const found = (fact: string) => ["minimums-as-set", `orders ${fact}`];

let invariant: MinimumsAsSet;
let history: MinimumHistory;

beforeEach(() => {
  invariant = new MinimumsAsSet();
  history = new MinimumHistory(invariant);
});

function request(value: number | null, isAlone = true): MinimumRequest {
  const requested = { topic: "orders", value, isAlone };
  invariant.onMinimumRequested(requested);
  return requested;
}

function setOwn(value: number): void {
  const requested = request(value);
  history.commit(minimum(String(value)));
  invariant.onMinimumAnswered(requested);
}

describe("a topic's own value", () => {
  test("may be set and deleted by requests", () => {
    setOwn(3);
    request(null);
    history.commit(minimum(null));
  });

  test("may come with a new topic", () => {
    history.commit(record("removeTopic", { topicId: TOPIC_A }));
    history.commit(record("topic", { name: "orders", topicId: TOPIC_B }), minimum("2"));
  });

  test("is reported if it changes after its request was answered", () => {
    setOwn(3);
    setOwn(1);
    expect(broken(() => history.commit(minimum("3")))).toEqual(
      found("changes from 1 to 3 without a request at offset 3"),
    );
  });

  test("is reported if it is deleted without a request", () => {
    setOwn(1);
    expect(broken(() => history.commit(minimum(null)))).toEqual(
      found("changes from 1 to null without a request at offset 2"),
    );
  });

  test("is reported if a hold replaces it", () => {
    setOwn(2);
    expect(broken(() => history.commit(minimum("01"), COPY))).toEqual(
      found("loses its own value 2 to a hold at offset 2"),
    );
  });
});

test("a hold that begins beside a short partition is reported", () => {
  history.commit(SHRINK);
  expect(broken(() => history.commit(minimum("01"), COPY))).toEqual(
    found("is held at 1 although partition 1 has ISR 1 and ELR 2 at offset 2"),
  );
});

test("a hold may begin in the batch that removes the lagging replica of a short partition", () => {
  history.commit(SHRINK);
  history.commit(minimum("01"), COPY, change(1, { replicas: [1], eligibleLeaderReplicas: [] }));
});

describe("a hold", () => {
  beforeEach(() => history.commit(minimum("01"), COPY));

  test("may last as long as its copy, and a moment longer", () => {
    history.spendGrace();
    history.work();
    history.commit(COPIED);
    history.spendGrace();
    history.commit(minimum(null));
    invariant.onQuiet(10 * GRACE_MS);
  });

  test("may last if another reassignment replaces the copy", () => {
    history.commit(
      change(0, { replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [1, 2] }),
    );
    history.spendGrace();
    history.work();
  });

  test.each([
    ["the held number alone", 1, true],
    ["another number among other configs", 2, false],
  ])("may become the topic's own value if a client sets %s", (_, value, isAlone) => {
    request(value, isAlone);
    history.commit(minimum(String(value)));
  });

  test("is reported if a write-back makes it permanent", () => {
    request(1, false);
    expect(broken(() => history.commit(minimum("1")))).toEqual(
      found("gets its held value 01 as its own from a write-back at offset 2"),
    );
  });

  test.each([
    ["no copy needs that", COPIED],
    ["a partition is short", change(1, { isr: [1] })],
  ])("is reported if it lasts although %s", (why, cause) => {
    history.commit(cause);
    history.spendGrace();
    expect(broken(() => history.work())).toEqual(
      found(`is held at 1 although ${why}, and still is at offset 15`),
    );
  });

  test("is reported if an idle cluster keeps it", () => {
    history.commit(COPIED);
    expect(broken(() => invariant.onQuiet(GRACE_MS + 1))).toEqual(
      found("is held at 1 although no copy needs that, and still is after the faults"),
    );
  });
});
