/**
 * The ways in which acknowledged messages can be lost although a disk has them, and nobody has
 * accepted that. `test/kafka/message-losses.long.test.ts` shows each of them with Apache's
 * controller.
 */
export const LOSS_EXCEPTIONS = [
  /** A replica acknowledges messages on a disk that is not reported for it, and loses that disk. */
  "unreported-directory",
  /**
   * A reassignment removes the other replicas before the remaining one has reported its new disk.
   */
  "removal-before-report",
  /** An operator cancels a reassignment whose new replica has the only copy. */
  "cancelled-copy",
  /**
   * All replicas have changed their disks. The controller cannot tell moved data from lost data.
   */
  "all-disks-changed",
  /** The replicas that have kept their disks are on unregistered brokers. */
  "unregistered-survivor",
] as const;

export type LossException = (typeof LOSS_EXCEPTIONS)[number];
