/**
 * The platform's `waitUntil`, which keeps work going after the response to its request was sent.
 */

interface ExecutionContext {
  /**
   * Set by `workers/index.ts`, or by the host when the gateway runs in Node. Unit tests leave it
   * null, because nothing cancels their work at the end of a request.
   */
  waitUntil: ((work: Promise<unknown>) => void) | null;
}

export const executionContext: ExecutionContext = { waitUntil: null };
