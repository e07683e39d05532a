/** The messages of one replica of a partition. */

/** Replicas share these objects, so two messages are the same only if they are identical. */
export interface Message {
  readonly offset: number;
  /** The epoch of the leader that appended it. */
  readonly leaderEpoch: number;
}

export class ReplicaLog {
  /** The id of the log directory that holds it. */
  directory: string;
  readonly messages: Message[] = [];
  /** A power failure loses the messages from this offset on. */
  flushedOffset = 0;

  constructor(directory: string) {
    this.directory = directory;
  }

  get endOffset(): number {
    return this.messages.length;
  }

  append(leaderEpoch: number): void {
    this.messages.push({ offset: this.endOffset, leaderEpoch });
  }

  /**
   * Removes the messages that diverge from the leader's, judged by leader epochs alone (KIP-101,
   * KIP-279), and returns them.
   */
  truncateTo(leader: ReplicaLog): Message[] {
    const removed: Message[] = [];
    for (let last = this.messages.at(-1); last !== undefined; last = this.messages.at(-1)) {
      const leaders = leader.#lastUpTo(last.leaderEpoch);
      const own = leaders && this.#lastUpTo(leaders.leaderEpoch);
      const endOffset = Math.min(leaders?.offset ?? -1, own?.offset ?? -1) + 1;
      if (endOffset === this.endOffset) break;
      removed.unshift(...this.messages.splice(endOffset));
    }
    return removed;
  }

  /** Copies up to `count` further messages. */
  copyFrom(leader: ReplicaLog, count: number): void {
    this.messages.push(...leader.messages.slice(this.endOffset, this.endOffset + count));
  }

  /** The last message of this epoch or an earlier one. */
  #lastUpTo(leaderEpoch: number): Message | undefined {
    return this.messages.findLast((message) => message.leaderEpoch <= leaderEpoch);
  }
}
