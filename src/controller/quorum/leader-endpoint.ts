/**
 * Puts the right leader address into responses. Raft names the leader's address on the listener
 * that controllers use among themselves. A client may use another listener with another security
 * protocol, so it needs the leader's address on that listener.
 */

import type { ApiName, ResponseInit } from "../../protocol/apis.ts";
import { type Endpoint, endpointOn } from "../../raft/membership/voter-set.ts";
import type { RoleStatus, VoterStatus } from "../../raft/replica-views.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";

interface EndpointParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus;
  readonly metadata: LocalMetadata;
}

/** The endpoint of the leader `leaderId` on a listener; undefined if this controller knows none. */
export function leaderEndpointOn(
  { settings, replica, metadata }: EndpointParts,
  listener: string,
  leaderId: number,
): Endpoint | undefined {
  if (leaderId === settings.controllerId)
    return endpointOn(listener, { endpoints: replica.ownEndpoints });
  if (replica.kraftVersion > 0) {
    const leader = replica.voters().find(({ id }) => id === leaderId);
    return endpointOn(listener, leader);
  }
  if (listener === settings.membership.listenerName)
    return replica.announcedEndpointOf(leaderId) ?? undefined;
  // controller.quorum.voters has only the addresses of the first listener.
  const controllers = metadata.committedEndOffset > 0 ? metadata.committedView().controllers() : [];
  const registered = controllers.find(({ controllerId }) => controllerId === leaderId);
  return endpointOn(listener, registered);
}

/**
 * The response with its NodeEndpoints on `listener`. A response without that field is returned
 * unchanged.
 */
export function responseOnListener(
  parts: EndpointParts,
  listener: string,
  api: ApiName,
  response: object,
): object {
  const nodeId = (response as ResponseInit<"fetch">).nodeEndpoints?.[0]?.nodeId;
  if (nodeId === undefined) return response;
  const endpoint = leaderEndpointOn(parts, listener, nodeId);
  if (endpoint !== undefined)
    return { ...response, nodeEndpoints: [{ nodeId, host: endpoint.host, port: endpoint.port }] };
  return { ...(api === "fetch" ? withoutLeaderId(response) : response), nodeEndpoints: [] };
}

/**
 * A broker cannot follow a leader whose address it lacks. If we hide the leader's ID as well, it
 * asks another controller.
 */
function withoutLeaderId(response: ResponseInit<"fetch">): ResponseInit<"fetch"> {
  const responses = response.responses?.map((topic) => ({
    ...topic,
    partitions: topic.partitions?.map((partition) => ({
      ...partition,
      currentLeader: { ...partition.currentLeader, leaderId: -1 },
    })),
  }));
  return { ...response, responses };
}
