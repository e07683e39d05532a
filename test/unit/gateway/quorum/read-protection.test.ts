/** What the gateway reports about a cluster's protection, and what a backup records of it. */

import { expect, test } from "vitest";
import { realTimers as timers } from "../../../../workers/bindings/timers.ts";
import type { QuorumClient } from "../../../../workers/gateway/quorum/quorum-client.ts";
import {
  readProtection,
  readSourceProtection,
} from "../../../../workers/gateway/quorum/read-protection.ts";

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

const PROTECTED = { requiresToken: true, hasAuthorizer: true };
const OPEN = { requiresToken: false, hasAuthorizer: false };

/** A gateway with these settings, whose controllers report these protections. */
function clientOf(access: object, ...protections: readonly (object | undefined)[]): QuorumClient {
  const replies = protections.map((protection) => ({ kind: "status", status: { protection } }));
  const transport = { call: async (id: number) => replies[id] };
  const callEach = async () => new Map(replies.entries());
  return { access, transport, callEach, timers } as unknown as QuorumClient;
}

test.each([false, true])(
  "a backup from a read replica says nothing about its quorum's authorizer (its own: %s)",
  async (hasAuthorizer) => {
    const access = { isReadReplica: true, isRequired: false, hasAuthorizer };
    const client = clientOf(access, { ...OPEN, hasAuthorizer });
    expect(await readSourceProtection(client, 0)).toStrictEqual({
      is_authentication_required: false,
    });
  },
);

test.each([
  ["its gateway", true, OPEN],
  ["its controller", false, PROTECTED],
])(
  "a backup records that tokens are required if only %s requires them",
  async (_, isRequired, own) => {
    const protection = await readSourceProtection(clientOf({ isRequired }, OPEN, own), 1);
    expect(protection.is_authentication_required).toBe(true);
  },
);

test.each([
  [PROTECTED, true, true],
  [{ ...PROTECTED, requiresToken: false }, false, true],
  [{ ...PROTECTED, hasAuthorizer: false }, true, false],
])(
  "if one controller of three still runs with %j, tokens count as required: %s, and ACLs as enforced: %s",
  async (earlier, is_authentication_required, has_authorizer) => {
    const access = { isRequired: true, hasAuthorizer: true };
    expect(await readProtection(clientOf(access, PROTECTED, earlier, PROTECTED))).toEqual({
      is_authentication_required,
      has_authorizer,
    });
  },
);
