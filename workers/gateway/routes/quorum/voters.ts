/** Routes that add and remove voters, and transfer the leadership. */

import * as v from "valibot";
import { present } from "../../../../src/base/assert.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { isUuid, ZERO_UUID } from "../../../../src/base/uuid.ts";
import { LISTENER_NAME } from "../../../../src/controller/config/membership.ts";
import { HINTS } from "../../../bindings/placement.ts";
import { badRequest, requireNoError } from "../../http/kafka-error.ts";
import { HostedVoters, notPossibleYet } from "../../quorum/hosted-voters.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { fields, int32, integer, integerText, listOf, text } from "../../routing/input.ts";
import { ALTER_CLUSTER, type Route, route } from "../../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../../schemas/cluster-schemas.ts";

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

/**
 * Throws a response's error, if any. Here REQUEST_TIMED_OUT means that nothing was changed, so it
 * becomes a 409. The usual 503 could suggest that the outcome is unknown.
 */
function requireDone({
  errorCode,
  errorMessage,
}: {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}): void {
  if (errorCode === ErrorCode.REQUEST_TIMED_OUT) throw notPossibleYet(errorMessage ?? "");
  requireNoError(errorCode, errorMessage);
}

const add = route({
  method: "POST",
  path: `${CLUSTER}/quorum/voters`,
  operationId: "addVoter",
  client: "quorum.addVoter",
  tag: "Quorum",
  summary: "Add a voter",
  description:
    "On Cloudflare, the first request creates the controller. A self-hosted controller " +
    "must already be running as an observer, and kraft.version must be 1. The request " +
    "fails with 40905 until the controller has caught up, so keep retrying.",
  body: fields({
    controller_id: int32,
    directory_id: directoryId("Default: the directory ID from the controller's latest fetch."),
    listeners: v.optional(
      v.pipe(
        listOf(listener, 16),
        v.description("Default: the listeners that the controller has registered."),
      ),
    ),
    region: v.optional(
      v.pipe(
        v.picklist(HINTS, `must be one of ${HINTS.join(", ")}`),
        v.description(
          "On Cloudflare: the location hint of the new object. Default: the region with the fewest " +
            "voters.",
        ),
      ),
    ),
    replaced_controller_id: v.optional(
      v.pipe(
        int32,
        v.description(
          "On Cloudflare: a voter that you will remove next. It does not count when the default " +
            "region is chosen.",
        ),
      ),
    ),
    port: v.optional(
      v.pipe(
        integer(1, 65_535),
        v.description(
          "On Cloudflare: the port at which bridges offer this controller to brokers. It must be " +
            "one of the nine ports starting at the cluster's first port. Default: the lowest free " +
            "port.",
        ),
      ),
    ),
  }),
  responses: { 204: { description: "The new voters are committed.", schema: null } },
  errors: {
    409: "The controller is a voter already.",
    40002: "The voters are fixed, kraft.version is 0, or the controller cannot be a voter.",
    40905: "The controller has not caught up, or another change is in progress. Retry later.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { controller_id: voterId, directory_id, listeners, region, port } = call.body;
    const hosted = await HostedVoters.of(call.quorumClient);
    if (hosted === null && (region ?? port) !== undefined)
      throw badRequest("Only a deployment on Cloudflare takes a region or a port. Omit both.");
    if (hosted !== null && (directory_id ?? listeners) !== undefined)
      throw badRequest(
        'On Cloudflare, this request creates the controller. Omit "directory_id" and "listeners".',
      );
    const replacedId = call.body.replaced_controller_id;
    const joining = await hosted?.create({ id: voterId, region, replacedId, port });
    const request = {
      clusterId: null,
      voterId,
      voterDirectoryId: joining?.directoryId ?? directory_id ?? ZERO_UUID,
      listeners: joining
        ? [{ name: LISTENER_NAME, host: joining.host, port: joining.port }]
        : (listeners ?? []),
    };
    requireDone(await call.quorumClient.write("addRaftVoter", request, { idempotent: false }));
    await hosted?.onVotersChanged();
    return call.noContent();
  },
});

const remove = route({
  method: "DELETE",
  path: `${CLUSTER}/quorum/voters/{controller_id}`,
  operationId: "removeVoter",
  client: "quorum.removeVoter",
  tag: "Quorum",
  summary: "Remove a voter",
  description:
    "On Cloudflare, this also deletes the controller's storage, even if it never became a " +
    "voter. If the voter is the leader, it hands over first. The request fails with 40905 " +
    "unless a majority of the remaining voters responds. Requires kraft.version 1.",
  params: { controller_id: integerText(0, 2 ** 31 - 1, "The id of a voter.") },
  query: { directory_id: directoryId("Removes the voter only if it has this directory id.") },
  responses: { 204: { description: "The new voters are committed.", schema: null } },
  errors: {
    404: "The controller is not a voter, or it is the only one.",
    40002: "The voters are fixed, or kraft.version is 0.",
    40905:
      "No majority of the remaining voters responds, or another change is in progress. Retry later.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const voterId = call.params.controller_id;
    const hosted = await HostedVoters.of(call.quorumClient);
    const directoryId = call.query.directory_id ?? (await hosted?.directoryOf(voterId));
    const request = { clusterId: null, voterId, voterDirectoryId: directoryId ?? ZERO_UUID };
    const response = await call.quorumClient.write("removeRaftVoter", request, {
      idempotent: false,
    });
    const isRemoved = response.errorCode === ErrorCode.NONE;
    if (response.errorCode !== ErrorCode.VOTER_NOT_FOUND) requireDone(response);
    if (isRemoved) await hosted?.onVotersChanged();
    // If the controller is no longer a voter, we still delete it, to finish an interrupted removal.
    // But not if the request names a directory ID, because the controller may be a newer one.
    const mayDelete = isRemoved || call.query.directory_id === undefined;
    const isDeleted =
      mayDelete && (await hosted?.deleteUnlessVoter(voterId, isRemoved ? directoryId : undefined));
    if (!isDeleted) requireDone(response);
    return call.noContent();
  },
});

const transfer = route({
  method: "PUT",
  path: `${CLUSTER}/quorum/leader`,
  operationId: "transferLeadership",
  client: "quorum.transferLeadership",
  tag: "Quorum",
  summary: "Transfer the leadership to a voter",
  description:
    "The leader pauses changes until the voter has caught up and is elected. If the voter " +
    "does not catch up within 1 s, the leader stays in place and the request fails with " +
    "40905. If another voter wins the election, it fails with 409. The voter stays the " +
    "leader until the next election, even if another one is preferred.",
  body: fields({ controller_id: int32 }),
  responses: {
    200: { description: "The new leader.", schema: CLUSTER_SCHEMAS.KafkaQuorumLeader },
  },
  errors: {
    404: "The controller is not a voter.",
    409: "Another voter has won the election.",
    40905: "The voter has not caught up in time. Retry later.",
  },
  permission: ALTER_CLUSTER,
  noIdempotencyReason: "A transfer to the leader changes nothing, so the request can be repeated.",
  async handle(call) {
    const { quorumClient } = call;
    const controllerId = call.body.controller_id;
    requireDone(await quorumClient.call("transfer-leadership", { controllerId }));
    // Do not read the quorum, because an Apache leader may refuse to describe it.
    const { controllerId: leaderId } = await quorumClient.readAsGateway({ what: "cluster" });
    if (leaderId !== controllerId) {
      const message = `Controller ${controllerId} has lost the election, and controller ${leaderId} leads now. Run \`quorate doctor\` to see whether controller ${controllerId} is slow, or far from the others.`;
      requireNoError(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, message);
    }
    return call.ok({
      ...call.links.singleton("KafkaQuorumLeader", "quorum/leader"),
      leader_id: leaderId,
      leader_epoch: present(call.request.asOf, "a read has a position").epoch,
    });
  },
});

export const voterRoutes: readonly Route[] = [add, remove, transfer];
