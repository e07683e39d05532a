/**
 * The core returns an expected failure, such as an invalid request, as a value and never throws it.
 */

/**
 * The reason why a request, or one entry of it, is refused. Functions that can refuse return
 * `T | Refusal`, and callers test `result instanceof Refusal`. It never leaves the core: responses
 * carry the code and the message as their schema says.
 */
export class Refusal {
  /** A Kafka error code (`ErrorCode`), never NONE. */
  readonly errorCode: number;
  /** The text that a client gets; null when Kafka sends the code alone. */
  readonly message: string | null;

  constructor(errorCode: number, message: string | null = null) {
    this.errorCode = errorCode;
    this.message = message;
  }
}
