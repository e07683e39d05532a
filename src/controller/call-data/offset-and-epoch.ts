/**
 * The offset up to which a response reflects the metadata, and the epoch of the leader that sent
 * it.
 */
export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

/**
 * The replica's last committed offset and current epoch, for a response that has no offset of its
 * own.
 */
export function lastCommitted(replica: {
  readonly highWatermark: number;
  readonly epoch: number;
}): OffsetAndEpoch {
  return { offset: replica.highWatermark - 1, epoch: replica.epoch };
}
