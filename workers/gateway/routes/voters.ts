/** Routes that add and remove voters, and transfer the leadership. */

import * as v from "valibot";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { isUuid, ZERO_UUID } from "../../../src/base/uuid.ts";
import { HttpError, requireNoError } from "../http/kafka-error.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { fields, int32, integer, integerText, listOf, text } from "../routing/input.ts";
import { ALTER_CLUSTER, type Route, route } from "../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";

const NOT_POSSIBLE_YET = 40905;

const directoryId = (description: string) =>
  v.optional(
    v.pipe(
      v.string("must be a string"),
      v.check(
        (given) => isUuid(given) && given !== ZERO_UUID,
        "must be a directory id of 22 characters",
      ),
      v.description(description),
    ),
  );
const listener = fields({ name: text(255), host: text(255), port: integer(1, 65_535) });

/** In these responses REQUEST_TIMED_OUT means that nothing was changed, whereas a 503 can leave the outcome open. */
function requireDone({
  errorCode,
  errorMessage,
}: {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}): void {
  if (errorCode === ErrorCode.REQUEST_TIMED_OUT)
    throw new HttpError(409, NOT_POSSIBLE_YET, errorMessage ?? "");
  requireNoError(errorCode, errorMessage);
}

const add = route({
  method: "POST",
  path: `${CLUSTER}/quorum/voters`,
  operationId: "addVoter",
  tag: "Quorum",
  summary: "Add a voter",
  description:
    "Only for `quorate controller` with kraft.version 1. The controller must run as an observer. Until it has caught up, the error code is 40905.",
  body: fields({
    controller_id: int32,
    directory_id: directoryId(
      "Default: the directory id with which the controller has fetched last.",
    ),
    listeners: v.optional(
      v.pipe(
        listOf(listener, 16),
        v.description("Default: the listeners that the controller has registered."),
      ),
    ),
  }),
  responses: { 204: { description: "The new voters are committed.", schema: null } },
  errors: [409],
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { controller_id: voterId, directory_id = ZERO_UUID, listeners = [] } = call.body;
    const request = { clusterId: null, voterId, voterDirectoryId: directory_id, listeners };
    requireDone(await call.quorumClient.write("addRaftVoter", request, { idempotent: false }));
    return call.nothing();
  },
});

const remove = route({
  method: "DELETE",
  path: `${CLUSTER}/quorum/voters/{controller_id}`,
  operationId: "removeVoter",
  tag: "Quorum",
  summary: "Remove a voter",
  description:
    "Only for `quorate controller` with kraft.version 1. The leader hands over before it is removed. Unless a majority of the remaining voters responds, the error code is 40905.",
  params: { controller_id: integerText(0, 2 ** 31 - 1, "The id of a voter.") },
  query: { directory_id: directoryId("Removes the voter only if it has this directory id.") },
  responses: { 204: { description: "The new voters are committed.", schema: null } },
  errors: [409],
  permission: ALTER_CLUSTER,
  async handle(call) {
    const voterDirectoryId = call.query.directory_id ?? ZERO_UUID;
    const request = { clusterId: null, voterId: call.params.controller_id, voterDirectoryId };
    requireDone(await call.quorumClient.write("removeRaftVoter", request, { idempotent: false }));
    return call.nothing();
  },
});

const transfer = route({
  method: "PUT",
  path: `${CLUSTER}/quorum/leader`,
  operationId: "transferLeadership",
  tag: "Quorum",
  summary: "Transfer the leadership to a voter",
  description:
    "Changes wait until the voter has the whole log and is elected. If it does not have the log within 1 s, the leader stays and the error code is 40905.",
  body: fields({ controller_id: int32 }),
  responses: {
    200: { description: "The voter leads.", schema: CLUSTER_SCHEMAS.KafkaQuorumLeader },
  },
  errors: [409],
  permission: ALTER_CLUSTER,
  noIdempotencyReason: "A transfer to the leader changes nothing, so the request can be repeated.",
  async handle(call) {
    const reply = await call.quorumClient.transferLeadership(call.body.controller_id);
    requireDone(reply);
    return call.ok({
      ...call.links.singleton("KafkaQuorumLeader", "quorum/leader"),
      leader_id: call.body.controller_id,
      leader_epoch: reply.epoch,
    });
  },
});

export const voterRoutes: readonly Route[] = [add, remove, transfer];
