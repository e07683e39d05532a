import type { ApiFailure } from "./api.ts";

/**
 * Refuses a request of the gateway before it is executed. Functions return `T | ApiRefusal`, as
 * those of the state return a `Refusal`; the difference is that the reply need not be a Kafka
 * error.
 */
export class ApiRefusal {
  readonly reply: ApiFailure;

  constructor(reply: ApiFailure) {
    this.reply = reply;
  }
}
