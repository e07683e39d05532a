/** Changes topic policies and exemptions. Kafka has no such requests. */

import {
  decidePolicyChange,
  POLICY_ADVICE,
  POLICY_CHANGE,
} from "../../../../state/policies/decide-policy-change.ts";
import { alterCluster } from "../../reads/queries/read-permissions.ts";
import { changeCall } from "./gateway-change.ts";

/** What the requests are called in the audit log. */
const REQUEST_NAMES = {
  set: "SetPolicy",
  delete: "DeletePolicy",
  protect: "ProtectTopic",
  unprotect: "UnprotectTopic",
} as const;

export const policyCalls = {
  "change-policy": changeCall({
    input: { change: POLICY_CHANGE },
    reply: "policy-changed",
    name: ({ change }) => REQUEST_NAMES[change.what],
    resources({ change }) {
      if ("topic" in change) return [`Topic:${change.topic}`];
      return [`Policy:${change.what === "set" ? change.policy.name : change.name}`];
    },
    permission: alterCluster,
    *decide({ change }, { active, nowMs }) {
      const { metadata, clock, apachePeers } = active.scope;
      return yield* decidePolicyChange(change, metadata.view(), {
        timeMs: clock.timeMs(nowMs),
        mixedQuorum: apachePeers.isMixed ? apachePeers.description : null,
      });
    },
    underApache: { reply: (leader) => leader.refusal(POLICY_ADVICE) },
  }),
};
