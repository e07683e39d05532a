/**
 * The only error that decoding untrusted bytes throws. Each transport converts it to an error
 * response or closes the connection.
 */

export class MalformedError extends Error {
  override readonly name = "MalformedError";
}

/**
 * Marks the errors about the data of a newer build. When a Durable Object fails, its caller gets
 * nothing but the message, in which `faultOfError` looks for these words.
 */
export const OF_NEWER_BUILD = "written by a newer build";

/**
 * The bytes have passed their checksum, but have a type or a version that this build does not know.
 * They are not damaged, so no repair may discard them, and no older copy may silently take their
 * place.
 */
export class NewerFormatError extends MalformedError {
  /** `subject` is for example "version 2 of TopicRecord". */
  constructor(subject: string) {
    super(`${subject} was ${OF_NEWER_BUILD}`);
  }
}

/**
 * Runs a decoder and returns its MalformedError instead of throwing it. Wrap only decoding, since
 * other code must not throw it.
 */
export function attempt<T>(read: () => T): T | MalformedError {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedError) return error;
    throw error;
  }
}
