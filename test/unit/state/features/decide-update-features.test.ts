/**
 * The rules of UpdateFeatures. The responses of a Kafka controller to many requests are in
 * features-recorded.test.ts.
 */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { newestLevel } from "../../../support/kafka-fixtures.ts";
import { clusterState } from "../cluster-state.ts";
import { decideUpdateFeatures } from "../decisions.ts";
import type { StateUnderTest } from "../records.ts";
import { record } from "../records.ts";

const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;
const UNSAFE_DOWNGRADE = 3;
const PREFIX = "The update failed for all features since the following feature had an error: ";

type Update = readonly [feature: string, level: number, upgradeType?: number];

/** A controller that supports a range of metadata.version, and ELR from 0 to `elr`. */
function registerController(state: StateUnderTest, controllerId: number, max: number, elr = 1) {
  const features = [
    { name: "metadata.version", minSupportedVersion: 21, maxSupportedVersion: max },
    { name: "eligible.leader.replicas.version", minSupportedVersion: 0, maxSupportedVersion: elr },
  ];
  const incarnationId = "AAAAAAAAAAAAAAAAAAAAAA";
  const data = { controllerId, incarnationId, zkMigrationReady: false, endPoints: [], features };
  state.apply(record("registerController", data));
}

function update(
  state: StateUnderTest,
  updates: readonly Update[],
  { version = 2, validateOnly = false } = {},
) {
  const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
    feature,
    maxVersionLevel,
    upgradeType,
    allowDowngrade: false,
  }));
  return decideUpdateFeatures({ featureUpdates, validateOnly, timeoutMs: 1000 }, state.view(), {
    version,
    controllerId: 1,
    voterIds: [1],
    quorumUpgradeProblem: null,
    minInsyncReplicas: "3",
  });
}

function levels({ records }: ReturnType<typeof update>) {
  return records.map(({ data }) => {
    const { name, featureLevel } = data as { name: string; featureLevel: number };
    return [name, featureLevel];
  });
}

describe("UpdateFeatures refusals", () => {
  const refused = (state: StateUnderTest, ...updates: readonly Update[]) => {
    const { records, response } = update(state, updates);
    expect(records).toEqual([]);
    expect(response.errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    return response.errorMessage?.replace(PREFIX, "");
  };

  it("UpdateFeatures refuses the whole request when one update is invalid", () => {
    expect(refused(clusterState([]), ["group.version", 1], ["share.version", 3])).toBe(
      "Invalid update version 3 for feature share.version. Local controller 1 only supports versions 0-2",
    );
  });

  it("UpdateFeatures is refused when a fenced broker does not support the level", () => {
    const state = clusterState([{ id: 5, fenced: true }], { metadataVersion: 29 });
    expect(refused(state, ["metadata.version", 30])).toBe(
      "Invalid update version 30 for feature metadata.version. Broker 5 does not support this feature.",
    );
  });

  it("UpdateFeatures is refused when another controller does not support the level", () => {
    const state = clusterState([], { metadataVersion: 29 });
    registerController(state, 1, 21);
    registerController(state, 2, 30);
    expect(refused(state, ["metadata.version", 31])).toBe(
      "Invalid update version 31 for feature metadata.version. Controller 2 only supports versions 21-30",
    );
    expect(levels(update(state, [["metadata.version", 30]]))).toEqual([["metadata.version", 30]]);
  });

  it("UpdateFeatures ignores the registration of a controller whose node has become a broker", () => {
    const state = clusterState([], { metadataVersion: 21 });
    registerController(state, 2, 21);
    const features = [
      { name: "metadata.version", minSupportedVersion: 21, maxSupportedVersion: 30 },
    ];
    state.apply(record("registerBroker", { brokerId: 2, brokerEpoch: 9n, features }));
    expect(levels(update(state, [["metadata.version", 30]]))).toEqual([["metadata.version", 30]]);
  });

  it("UpdateFeatures is refused below the lowest supported level", () => {
    const state = clusterState([], { metadataVersion: 22 });
    expect(refused(state, ["metadata.version", 20, SAFE_DOWNGRADE])).toBe(
      `Invalid update version 20 for feature metadata.version. Local controller 1 only supports versions 21-${newestLevel().level}`,
    );
  });

  it("UpdateFeatures refuses every downgrade of metadata.version that would lose metadata", () => {
    const state = clusterState([], { metadataVersion: 31 });
    const down = "Unsupported metadata.version downgrade from 31 to 29.";
    expect(refused(state, ["metadata.version", 29, SAFE_DOWNGRADE])).toBe(
      `${down} Refusing to perform the requested downgrade because it might delete metadata information.`,
    );
    expect(refused(state, ["metadata.version", 29, UNSAFE_DOWNGRADE])).toBe(
      `${down} Unsafe metadata downgrade is not supported in this version.`,
    );
    expect(levels(update(state, [["metadata.version", 30, SAFE_DOWNGRADE]]))).toEqual([
      ["metadata.version", 30],
    ]);
  });

  it("UpdateFeatures truncates error messages with long feature names", () => {
    const message = refused(clusterState([]), ["x".repeat(32_000), 1]) ?? "";
    expect(message.length).toBeLessThan(1100);
    expect(message.endsWith("...")).toBe(true);
  });
});

describe("UpdateFeatures dependencies on metadata.version", () => {
  const elr = "eligible.leader.replicas.version";

  it("UpdateFeatures enables a feature in the same request as the metadata.version that it needs, not before", () => {
    const state = clusterState([], { metadataVersion: 22 });
    const { response } = update(state, [[elr, 1]]);
    expect(response.errorMessage).toBe(
      `${PREFIX}Invalid update version 1 for feature ${elr}. ${elr} could not be set to 1 because it depends on metadata.version level 23`,
    );
    const both = update(state, [
      [elr, 1],
      ["metadata.version", 23],
    ]);
    expect(both.response.errorCode).toBe(0);
    expect(both.atomic).toBe(true);
  });

  it("UpdateFeatures refuses a feature that needs a higher metadata.version than the same request sets", () => {
    const state = clusterState([], { metadataVersion: 22 });
    expect(
      update(state, [
        [elr, 1],
        ["metadata.version", 21, SAFE_DOWNGRADE],
      ]).response.errorCode,
    ).toBe(ErrorCode.INVALID_UPDATE_VERSION);
  });
});

it("UpdateFeatures with validateOnly writes no records", () => {
  const state = clusterState([]);
  const good = update(state, [["share.version", 2]], { version: 1, validateOnly: true });
  expect(good.records).toEqual([]);
  expect(good.response).toEqual({
    errorCode: 0,
    errorMessage: null,
    results: [{ feature: "share.version", errorCode: 0, errorMessage: "NONE" }],
  });
  const bad = update(state, [["share.version", 9]], { validateOnly: true });
  expect(bad.response.errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION);
});

it("UpdateFeatures to level 0 removes a feature", () => {
  const state = clusterState([]);
  state.apply(...update(state, [["share.version", 1]]).records);
  expect(state.view().features().get("share.version")).toBe(1);
  state.apply(...update(state, [["share.version", 0, UNSAFE_DOWNGRADE]]).records);
  expect(state.view().features().has("share.version")).toBe(false);
});
