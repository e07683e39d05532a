/** The response to a request that fails because of the bindings of the Worker. */

import { classProblem } from "../../bindings/binding-check.ts";
import { errorText, logLine } from "../../bindings/log.ts";
import { HttpError } from "./kafka-error.ts";

/**
 * Logs the problem, and returns its error. The status is 500 rather than 503, because retrying
 * cannot help.
 */
export function bindingError(problem: string): HttpError {
  logLine("configuration-warning", { reason: problem });
  return new HttpError(500, 50002, problem);
}

/** Throws `bindingError` if a call has failed because of the class of its binding. */
export function checkClass(binding: "CONTROLLER" | "REGISTRY", error: unknown): void {
  const problem = classProblem(binding, errorText(error));
  if (problem !== null) throw bindingError(problem);
}
