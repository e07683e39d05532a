import type { ApiFailure } from "./api.ts";

/**
 * Refuses a gateway request before it is executed. Functions return `T | ApiRefusal`, just as those
 * in `src/state` return a `Refusal`. The difference is that this reply need not be a Kafka error.
 */
export class ApiRefusal {
  readonly reply: ApiFailure;

  constructor(reply: ApiFailure) {
    this.reply = reply;
  }
}
