/**
 * Limits the epochs that a replica accepts. An epoch is an int32 and never decreases, so one faulty
 * message with the epoch 2^31 - 1 would otherwise make all further elections impossible.
 */

/** The last epoch that a voter enters. */
export const MAX_EPOCH = 2 ** 31 - 2 ** 20;
/**
 * How far a request may raise the epoch. A voter that is further behind learns it from responses to
 * its own requests.
 */
const MAX_EPOCH_JUMP = 10_000;

/** Whether a voter in `ownEpoch` accepts a request with `epoch`. */
export function isPlausibleEpoch(epoch: number, ownEpoch: number): boolean {
  return epoch <= Math.min(ownEpoch + MAX_EPOCH_JUMP, MAX_EPOCH);
}
