import { expect, test } from "vitest";
import { explain } from "../../../cli/command/explain.ts";
import { QuorateError } from "../../../src/client/http/quorate-error.ts";

test.each([
  [null, "SSL routines:wrong version number.", " This address does not use TLS. Try http://."],
  [503, "The active controller (2) is an Apache controller.", ""],
])("the error %s %s does not suggest that the quorum is down", (status, message, advice) => {
  expect(explain(new QuorateError(message, { status, errorCode: null }))).toBe(message + advice);
});
