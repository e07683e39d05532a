/** What `quorate start` prints of the output of workerd. */

import { expect, test } from "vitest";
import { RepeatedWarnings } from "../../../host/workerd/repeated-warnings.ts";

test("the warning about aborted reads is printed once, and other stack traces each time", () => {
  const warnings = new RepeatedWarnings();
  const frame = "    at sendOnce (worker.js:1:1)";
  const warning =
    "Warning: A promise was resolved or rejected from a different request context than";
  const lines = [warning, "{}", frame, "Error: other", frame];
  const printed = [...lines, ...lines].filter((line) => !warnings.isRepeated(line));
  expect(printed).toEqual([...lines, "{}", "Error: other", frame]);
});

test("the error of a database that cannot be opened is printed once, without its trace", () => {
  const warnings = new RepeatedWarnings();
  const error = "workerd/jsg/util.c++:330: error: e = file is not a database: SQLITE_NOTADB";
  const lines = ["a1", "b2"].flatMap((reference) => [
    error,
    "details: 0x0d3b1bbd08ecf715",
    `stack: workerd@53fb9f0; sentryErrorContext = jsgInternalError; wdErrId = ${reference}`,
  ]);
  expect(lines.filter((line) => !warnings.isRepeated(line))).toEqual([error]);
});

test("the trace of any other error is printed each time, even after a database's error", () => {
  const warnings = new RepeatedWarnings();
  const error = "workerd/jsg/util.c++:330: error: e = file is not a database: SQLITE_NOTADB";
  const trace = ["details: 0x0d3b1bbd08ecf715", "stack: workerd@53fb9f0"];
  const other = ["workerd/server/server.c++:1: error: Uncaught exception: out of memory", ...trace];
  const lines = [...other, error, ...trace, ...other];
  expect(lines.filter((line) => !warnings.isRepeated(line))).toEqual([...other, error, ...other]);
});
