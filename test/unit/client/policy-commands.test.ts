/** The commands of `quorate policy` against a gateway with prepared responses. */

import { expect, onTestFinished, test, vi } from "vitest";
import { checkPolicies } from "../../../cli/metadata/policy-commands.ts";
import { sleep } from "../../../client/http/backoff.ts";
import { FakeGateway, json, silent } from "./fake-gateway.ts";

test("quorate policy check waits for a cluster whose topics take a minute to read", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const result = json({
    violations: [],
    violation_count: 0,
    inheriting_topics: [],
    inheriting_topic_count: 0,
  });
  const gateway = new FakeGateway().give(
    (signal) => Promise.race([sleep(60_000).then(result), silent(signal)]),
    json({ metadata: { next: null }, data: [] }),
  );
  const output = checkPolicies(gateway.client({ timeoutMs: 15_000 })).catch(String);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await output).toMatchObject({ lines: ["No violations."] });
  expect(gateway.seen).toHaveLength(2);
});
