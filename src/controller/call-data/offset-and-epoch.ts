/**
 * The offset up to which a response reflects the metadata, and the epoch of the leader that sent
 * it.
 */
export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

/**
 * The last committed offset that a replica knows, with its current epoch: for a response that names
 * no offset itself.
 */
export function lastCommitted(replica: {
  readonly highWatermark: number;
  readonly epoch: number;
}): OffsetAndEpoch {
  return { offset: replica.highWatermark - 1, epoch: replica.epoch };
}
