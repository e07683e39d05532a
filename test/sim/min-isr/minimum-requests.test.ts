/** The invariants must learn what each request does to the min.insync.replicas of a topic. */

import { expect, test } from "vitest";
import { minimumRequestsOf } from "./minimum-requests.ts";

const SET = { name: "min.insync.replicas", value: "01", configOperation: 0 };
const OTHER = { name: "segment.ms", value: "7", configOperation: 0 };
const DELETE = { ...SET, value: null, configOperation: 1 };

const request = (configs: readonly object[], resourceType = 2) => ({
  resources: [{ resourceType, resourceName: "orders", configs }],
});

test.each([
  ["incrementalAlterConfigs", [SET], 1, true],
  ["incrementalAlterConfigs", [SET, OTHER], 1, false],
  ["incrementalAlterConfigs", [DELETE], null, true],
  ["alterConfigs", [SET], 1, false],
  ["alterConfigs", [OTHER], null, false],
])("%s with %j requests the value %s", (api, configs, value, isAlone) => {
  expect(minimumRequestsOf(api, request(configs))).toEqual([{ topic: "orders", value, isAlone }]);
});

test.each([
  ["another config", request([OTHER])],
  ["a broker's config", request([SET], 4)],
  ["a validation", { ...request([SET]), validateOnly: true }],
])("%s requests nothing", (_, body) => {
  expect(minimumRequestsOf("incrementalAlterConfigs", body)).toEqual([]);
});
