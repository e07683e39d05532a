/**
 * Acknowledged changes must be in the log, validateOnly changes must not, and the final state must
 * match the log.
 */

import { beforeEach, describe, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { configKey, reassigningKey, replicasKey } from "../../world/setting.ts";
import { broken, committed, finalWorld, record, TOPIC_A } from "../histories.ts";
import { Settings } from "./settings.ts";

const KEY = configKey(2, "orders", "segment.ms");

let invariant: Settings;

beforeEach(() => {
  invariant = new Settings();
  commit(0, config("5"));
});

function commit(baseOffset: number, ...records: readonly NewRecord[]): void {
  const lastOffset = baseOffset + records.length - 1;
  invariant.onCommitted(committed(records, { baseOffset, lastOffset }));
}

function config(value: string | null): NewRecord {
  return record("config", { resourceType: 2, resourceName: "orders", name: "segment.ms", value });
}

function answer(value: string | null, sinceOffset: number, committedEndOffset: number): void {
  invariant.onSettingAcknowledged({ key: KEY, value, sinceOffset }, committedEndOffset);
}

describe("an acknowledged change of a held min.insync.replicas", () => {
  const name = "min.insync.replicas";
  const key = configKey(2, "orders", name);
  const acknowledge = (value: string | null, mayBeWriteBack: boolean) =>
    invariant.onSettingAcknowledged({ key, value, mayBeWriteBack, sinceOffset: 2 }, 2);

  beforeEach(() => {
    commit(1, record("config", { resourceType: 2, resourceName: "orders", name, value: "01" }));
  });

  test("may keep the hold if it is a deletion or a write-back", () => {
    acknowledge(null, false);
    acknowledge("1", true);
  });

  test.each([
    ["1", false],
    ["2", true],
  ])("must be made if it is the user's own value %s", (value, mayBeWriteBack) => {
    expect(broken(() => acknowledge(value, mayBeWriteBack))).toEqual([
      "settings",
      `${key} = ${value} is acknowledged, but it had other values from offset 2 to 2 and is now 01`,
    ]);
  });
});

describe("acknowledged changes of settings", () => {
  test("an acknowledged change is accepted when it was made after the request, even if it was overwritten", () => {
    commit(1, config("6"));
    commit(2, config(null));
    answer("6", 1, 3);
    answer(null, 1, 3);
  });

  test("an acknowledged change is accepted when the setting had the value before", () => {
    answer("5", 1, 1);
  });

  test("an acknowledged change that was never made is reported", () => {
    expect(broken(() => answer("6", 1, 1))).toEqual([
      "settings",
      `${KEY} = 6 is acknowledged, but it had other values from offset 1 to 1 and is now 5`,
    ]);
  });

  test("an acknowledged change is reported when the setting had the value only before the request", () => {
    commit(1, config("6"));
    commit(2, config("7"));
    expect(broken(() => answer("5", 2, 3))).toEqual([
      "settings",
      `${KEY} = 5 is acknowledged, but it had other values from offset 2 to 3 and is now 7`,
    ]);
  });

  test("an acknowledged change that was made after the response is reported", () => {
    commit(1, config("6"));
    expect(broken(() => answer("6", 1, 1))[0]).toBe("settings");
  });

  test("an acknowledged change that another record of the same batch overwrites is reported", () => {
    commit(1, config("6"), config("7"));
    expect(broken(() => answer("6", 1, 3))[0]).toBe("settings");
  });
});

describe("changes with validateOnly", () => {
  beforeEach(() => invariant.onValidateOnly({ key: KEY, value: "6" }));

  test("a change with validateOnly does not prevent another value", () => {
    commit(1, config("7"));
  });

  test("a change with validateOnly that is in the log is reported", () => {
    expect(broken(() => commit(1, config("6")))).toEqual([
      "settings",
      `${KEY} = 6 is in the log at 1 although it was requested with validateOnly`,
    ]);
  });
});

describe("acknowledged reassignments", () => {
  const key = replicasKey("orders", 0);
  const at = { topicId: TOPIC_A, partitionId: 0 };
  const places = (value: string, since: number, end: number): void =>
    invariant.onSettingAcknowledged({ key, value, sinceOffset: since }, end);

  beforeEach(() => {
    commit(1, record("topic", { name: "orders", topicId: TOPIC_A }));
    commit(2, record("partition", { ...at, replicas: [1, 2] }));
  });

  test("an acknowledged reassignment is accepted when the replicas start with the requested ones", () => {
    const moved = { replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [1, 2] };
    commit(3, record("partitionChange", { ...at, ...moved }));
    places("3", 3, 4);
    invariant.onSettingAcknowledged(
      { key: reassigningKey("orders", 0), value: "true", sinceOffset: 3 },
      4,
    );
  });

  test("an acknowledged reassignment that did not change the replicas is reported", () => {
    expect(broken(() => places("2", 3, 3))).toEqual([
      "settings",
      "replicas orders 0 = 2 is acknowledged, but it had other values from offset 3 to 3 and is now 1,2",
    ]);
  });

  test("an acknowledged reassignment is not checked when the partition was already being reassigned", () => {
    commit(3, record("partitionChange", { ...at, replicas: [3, 1, 2], addingReplicas: [3] }));
    places("2,3,1", 4, 4);
  });
});

describe("settings at the end", () => {
  test("settings that match the log are accepted at the end", () => {
    commit(1, record("clientQuota", { entity: [], key: "rate", value: 2.5 }));
    commit(2, config(null));
    invariant.onEnd(finalWorld({ settings: [{ key: "quota  rate", value: "2.5" }] }));
  });

  test.each([
    ["missing", [], `${KEY} is missing at the end, the log has 5`],
    ["different", [{ key: KEY, value: "6" }], `${KEY} is 6 at the end, the log has 5`],
    [
      "unexpected",
      [
        { key: KEY, value: "5" },
        { key: "feature x", value: "1" },
      ],
      "feature x is 1 at the end, the log has null",
    ],
  ])("a %s setting is reported at the end", (_, settings, fact) => {
    expect(broken(() => invariant.onEnd(finalWorld({ settings })))).toEqual(["settings", fact]);
  });
});
