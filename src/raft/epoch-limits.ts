/** Epochs are int32 and never decrease, so a single message with a huge epoch could prevent all further elections. */

/** The last epoch that a voter enters. */
export const MAX_EPOCH = 2 ** 31 - 2 ** 20;
/** A voter that is further behind learns the epoch from the responses to its own requests. */
const MAX_EPOCH_JUMP = 10_000;

/** Whether a voter in `ownEpoch` accepts a request with `epoch`. */
export function isPlausibleEpoch(epoch: number, ownEpoch: number): boolean {
  return epoch <= Math.min(ownEpoch + MAX_EPOCH_JUMP, MAX_EPOCH);
}
