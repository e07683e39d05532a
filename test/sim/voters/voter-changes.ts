/** The part of a plan that changes the voters. */

export interface VoterChanges {
  /** The first voters have the ids from 1 to this one. The other controllers start as observers. */
  readonly initialVoters: number;
  /**
   * The first voters are those of controller.quorum.voters, until the administrator has upgraded
   * kraft.version.
   */
  readonly startsStatic?: boolean;
  /** The administrator removes no voter of a set that it takes to be this small. */
  readonly minVoters: number;
  /** The mean time between its requests. */
  readonly pauseMs: number;
  /** controller.quorum.auto.join.enable */
  readonly autoJoins: boolean;
}
