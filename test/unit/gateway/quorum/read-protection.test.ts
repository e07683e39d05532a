/** What a backup records about its cluster's authorizer. */

import { expect, test } from "vitest";
import { realTimers as timers } from "../../../../workers/bindings/timers.ts";
import type { QuorumClient } from "../../../../workers/gateway/quorum/quorum-client.ts";
import { readSourceProtection } from "../../../../workers/gateway/quorum/read-protection.ts";

test.each([
  [true, false, false],
  [true, "no reply", true],
  [false, "no reply", undefined],
])(
  "with the authorizer %s in the gateway and %s from the controller, a backup records %s",
  async (configured, hasAuthorizer, recorded) => {
    async function call() {
      if (hasAuthorizer === "no reply") throw new Error("the controller is down");
      return { kind: "status", status: { protection: { hasAuthorizer } } };
    }
    const client = { access: { hasAuthorizer: configured }, transport: { call }, timers };
    const protection = await readSourceProtection(client as unknown as QuorumClient, 1);
    expect(protection.has_authorizer).toBe(recorded);
  },
);
