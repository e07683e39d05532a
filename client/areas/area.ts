/** A group of the client's methods. */

import type { Calls } from "../calls/calls.ts";

export abstract class Area {
  protected readonly calls: Calls;

  constructor(calls: Calls) {
    this.calls = calls;
  }
}
