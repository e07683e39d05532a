/**
 * A group of the client's methods. `generated.ts` has those that only call an endpoint; the other
 * files add streams and composite methods.
 */

import type { Calls } from "../calls/calls.ts";

export abstract class Area {
  protected readonly calls: Calls;

  constructor(calls: Calls) {
    this.calls = calls;
  }
}
