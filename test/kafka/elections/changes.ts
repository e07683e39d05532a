/**
 * Enumerates the changes for which a controller builds a record, with the election mode that it
 * uses for each.
 */

import type { Uuid } from "../../../src/base/uuid.ts";
import { NO_LEADER } from "../../../src/state/model/metadata-view.ts";
import type { ElectionMode } from "../../../src/state/partitions/leader-election.ts";
import { type Ids, type State, subsetsOf, without } from "./states.ts";

export const TRIGGERS = [
  "fencing",
  "unclean-shutdown",
  "unfencing",
  "alter-partition",
  "assignment",
  "reassignment",
  "cancellation",
  "elect-leaders",
] as const;

export interface Change {
  readonly trigger: (typeof TRIGGERS)[number];
  readonly mode: ElectionMode;
  /** The replicas that can lead. */
  readonly acceptable: Ids;
  readonly isr?: Ids;
  readonly uncleanShutdown?: Ids;
  readonly assignment?: { readonly brokerId: number; readonly directory: Uuid };
  /** The replicas of a new reassignment. */
  readonly target?: Ids;
}

/** The directory of each assignment. */
export const OTHER_DIR = "b3RoZXIgZGlyZWN0b3J5IQ";

/** `maxReplicas` limits the replicas that a partition has during a reassignment. */
export function changesOf(state: State, maxReplicas: number): Change[] {
  return [
    ...brokerChanges(state),
    ...isrChanges(state),
    ...elections(state),
    ...reassignments(state, maxReplicas),
    ...cancellations(state),
  ];
}

function topicMode({ isUncleanEnabled }: State): ElectionMode {
  return isUncleanEnabled ? "unclean" : "online";
}

function* brokerChanges(state: State): Generator<Change> {
  const { partition, active } = state;
  const mode = topicMode(state);
  for (const brokerId of partition.replicas) {
    const assignment = { brokerId, directory: OTHER_DIR };
    yield { trigger: "assignment", mode: "online", acceptable: active, assignment };
    const isr = without(partition.isr, [brokerId]);
    const removal = { mode, acceptable: without(active, [brokerId]), isr };
    const isInIsr = partition.isr.includes(brokerId);
    if (isInIsr) yield { trigger: "fencing", ...removal };
    if (isInIsr || partition.elr.includes(brokerId))
      yield { trigger: "unclean-shutdown", ...removal, uncleanShutdown: [brokerId] };
  }
  // The broker that is unfenced is one of the active ones.
  if (partition.leader === NO_LEADER) yield { trigger: "unfencing", mode, acceptable: active };
}

function* isrChanges(state: State): Generator<Change> {
  const { partition, active } = state;
  for (const isr of subsetsOf(active)) {
    if (isr.includes(partition.leader))
      yield { trigger: "alter-partition", mode: topicMode(state), acceptable: active, isr };
  }
}

function* elections({ partition: { leader, replicas }, active }: State): Generator<Change> {
  const request = { trigger: "elect-leaders", acceptable: active } as const;
  if (leader !== replicas[0]) yield { ...request, mode: "preferred" };
  if (leader === NO_LEADER) yield { ...request, mode: "unclean" };
}

/**
 * Keeps any replicas, in order or reversed. With room for one more, can also add it or replace a
 * reassignment.
 */
function* reassignments({ partition, active }: State, maxReplicas: number): Generator<Change> {
  const { replicas, addingReplicas, removingReplicas } = partition;
  const hasRoom = replicas.length < maxReplicas;
  if (!hasRoom && addingReplicas.length + removingReplicas.length > 0) return;
  for (const target of subsetsOf(hasRoom ? [...replicas, replicas.length + 1] : replicas)) {
    const request = { trigger: "reassignment", mode: "online", acceptable: active } as const;
    if (target.length > 0) yield { ...request, target };
    if (target.length > 1) yield { ...request, target: target.toReversed() };
  }
}

/**
 * A cancellation that leaves no member of the ISR is refused, unless the topic allows an unclean
 * election.
 */
function* cancellations(state: State): Generator<Change> {
  const { isr, addingReplicas, removingReplicas } = state.partition;
  if (addingReplicas.length + removingReplicas.length === 0) return;
  if (without(isr, addingReplicas).length > 0 || state.isUncleanEnabled)
    yield { trigger: "cancellation", mode: topicMode(state), acceptable: state.active };
}
