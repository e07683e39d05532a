/** Handlers for partition reassignments and leader elections. */

import { decideAlterPartitionReassignments } from "../../../../state/partitions/decide-alter-partition-reassignments.ts";
import { decideElectLeaders } from "../../../../state/partitions/decide-elect-leaders.ts";
import { listPartitionReassignments } from "../../../../state/partitions/list-partition-reassignments.ts";
import { type Handlers, LINEARIZABLE, leaderRead, mutation } from "./handler.ts";

export const PARTITION_HANDLERS = {
  alterPartitionReassignments: mutation(
    (view, request, context, scope) =>
      scope.policies.enforcing(view, context, (policies) =>
        decideAlterPartitionReassignments(request, view, {
          policies,
          mayHold: !scope.apachePeers.isMixed,
        }),
      ),
    LINEARIZABLE,
  ),
  listPartitionReassignments: leaderRead((view, request) =>
    listPartitionReassignments(request, view),
  ),
  electLeaders: mutation(
    (view, request, { version }) => decideElectLeaders(request, view, { version }),
    LINEARIZABLE,
  ),
} satisfies Handlers;
