/** The causes of the failure detector in the words of `quorate log` and `quorate why`. */

import { expect, test } from "vitest";
import { brokerEventOf, failureReason } from "../../../client/sentences/causes.ts";

const GONE = "its listeners refused connections, so its process had ended";

test.each([
  ["connections-closed", "closed its connections and was fenced", GONE],
  ["crash-reported", "crashed and was fenced", "its supervisor reported that it had exited"],
  ["crash-confirmed", "did not return before its session expired", null],
  ["hold-began", "went silent, and so did all others, so their fencing is on hold", null],
  [
    "hold-ended",
    "went silent and was fenced after a delay, as no broker sent heartbeats",
    "the controller received no heartbeat from it for 20 s",
  ],
])("the cause %s names what happened to the broker, and why", (reason, action, why) => {
  const cause = { reason, broker_id: 101, since_contact_ms: 20_000 };
  expect([brokerEventOf(cause, [])?.text, failureReason(cause)]).toEqual([
    `broker 101 ${action}`,
    why,
  ]);
});
