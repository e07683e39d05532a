/**
 * An area is a group of the client's methods, such as `client.topics`. Methods that simply call an
 * endpoint are in `generated.ts`. The other files in this folder add the methods that need more
 * code, such as streams.
 */

import type { Calls } from "../calls/calls.ts";

export abstract class Area {
  protected readonly calls: Calls;

  constructor(calls: Calls) {
    this.calls = calls;
  }
}
