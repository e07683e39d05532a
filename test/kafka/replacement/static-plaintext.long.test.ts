/** The replacement of a static quorum of Kafka 3.9.2. */

import { test } from "vitest";
import { testFolder } from "../../support/command.ts";
import { replaceAndRevert, SCENARIO_TIMEOUT_MS } from "./scenario.ts";

test(
  "a static 3.9.2 quorum with PLAINTEXT is replaced and put back without a lost message or a restarted broker",
  { timeout: SCENARIO_TIMEOUT_MS },
  () => replaceAndRevert({ folder: testFolder(), version: "3.9.2", isStatic: true }),
);
