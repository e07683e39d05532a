/** The decoder's limits do not cover configs that are decoded late, so the decision has its own. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { MAX_RECORDS_PER_USER_OP } from "../../../../src/state/model/decision.ts";
import { BROKER, DELETE, decide, GROUP, resource } from "./altered-configs.ts";

function outcomeOf({ records, results }: ReturnType<typeof decide>) {
  return { recordCount: records.length, errors: [...new Set(results.map(([, , code]) => code))] };
}

const TOO_LARGE = { recordCount: 0, errors: [ErrorCode.POLICY_VIOLATION] };

test("a decision decodes no further resource once it has too many records", () => {
  let decodedCount = 0;
  const groups = Array.from({ length: MAX_RECORDS_PER_USER_OP + 100 }, (_, index) => {
    const group = resource(GROUP, `g${index}`, ["consumer.session.timeout.ms", "50000"]);
    function* decoding() {
      decodedCount += 1;
      yield* group.configs;
    }
    return { ...group, configs: { [Symbol.iterator]: decoding } };
  });
  expect(outcomeOf(decide(groups))).toEqual(TOO_LARGE);
  expect(decodedCount).toBe(MAX_RECORDS_PER_USER_OP + 1);
});

test.each([
  [8192, { recordCount: 8192, errors: [ErrorCode.NONE] }],
  [8193, TOO_LARGE],
])("%i config names of 1 KiB count towards the 8 MiB of a change", (length, outcome) => {
  const deletions = Array.from(
    { length },
    (_, index) => [`${index}`.padEnd(1024, "x"), null, DELETE] as const,
  );
  expect(outcomeOf(decide([resource(BROKER, "11", ...deletions)]))).toEqual(outcome);
});
