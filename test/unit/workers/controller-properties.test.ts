/** The defaults that depend on the host of a controller. */

import { expect, test } from "vitest";
import { controllerProperties } from "../../../workers/bindings/cluster-properties.ts";
import type { Env } from "../../../workers/bindings/env.ts";

const HOLD = "quorate.broker.silence.hold.ms";

test.each([
  ["on Cloudflare", {}, "900000"],
  ["on Cloudflare with a configured value", { CONTROLLER_PROPERTIES: { [HOLD]: "0" } }, "0"],
  ["under npm start", { IS_QUORATE_DEV: "true" }, undefined],
  [
    "under npm start with a configured value",
    { IS_QUORATE_DEV: "true", CONTROLLER_PROPERTIES: { [HOLD]: "5" } },
    "5",
  ],
  ["under quorate start", { IS_SINGLE_PROCESS: "true" }, undefined],
  ["under quorate controller", { CONTROLLER_ID: "1", DIALER: {} }, undefined],
])("only Cloudflare holds the fencing of silent brokers by default (%s)", (_, env, holdMs) => {
  expect(controllerProperties(env as Env)[HOLD]).toBe(holdMs);
});
