/**
 * The platform's `waitUntil`, which keeps work going after the response to its request was sent.
 */

interface ExecutionContext {
  /**
   * Set by the Worker when it starts. Null in tests, where no request ends the work that it began.
   */
  waitUntil: ((work: Promise<unknown>) => void) | null;
}

export const executionContext: ExecutionContext = { waitUntil: null };
