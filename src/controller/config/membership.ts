/** The identity of a controller, and what it knows about its quorum before it has read its log. */

import { present } from "../../base/assert.ts";
import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import type { Address } from "../../raft/membership/peer-endpoints.ts";
import type { Endpoint, Voter } from "../../raft/membership/voter-set.ts";
import type { FormatDocument, InitialVoter } from "../call-data/format-document.ts";
import { type Listener, type Properties, SECURITY_PROTOCOLS } from "./properties/listeners.ts";
import { bootstrapServersOf, nodeConfig } from "./properties/node-config.ts";

/** The name of the only listener in a hosted quorum (see `hosted-quorum.ts`). It uses PLAINTEXT. */
export const LISTENER_NAME = "CONTROLLER";

export interface Membership {
  readonly directoryId: Uuid;
  /** The listener on which the controllers reach each other. */
  readonly listenerName: string;
  /** The listeners that the properties configure. Empty in a hosted quorum. */
  readonly listeners: readonly Listener[];
  /** The advertised listeners. Empty for a hosted quorum's first voters, and for a read replica. */
  readonly endpoints: readonly Endpoint[];
  /**
   * The voters to assume until the log names some: the initial voters from formatting, or else
   * controller.quorum.voters. May be empty.
   */
  readonly bootstrapVoters: readonly Voter[];
  readonly bootstrapServers: readonly Address[];
}

/**
 * Derives the membership from the format document and, if the controller was formatted on its own,
 * from its properties. Throws a RangeError if those are invalid.
 */
export function membershipOf(
  controllerId: number,
  { node, joining, controllers, isFollower }: FormatDocument,
  properties: Properties,
): Membership {
  if (node === undefined) {
    const self = controllers.find(({ id }) => id === controllerId);
    return {
      directoryId: present(self, "Cannot open: this controller is not a voter").directoryId,
      listenerName: LISTENER_NAME,
      listeners: [],
      endpoints: [],
      bootstrapVoters: votersOf(controllers),
      bootstrapServers: [],
    };
  }
  if (isFollower) {
    return {
      directoryId: node.directoryId,
      listenerName: LISTENER_NAME,
      listeners: [],
      endpoints: [],
      bootstrapVoters: [],
      bootstrapServers: bootstrapServersOf(properties),
    };
  }
  if (joining !== undefined) {
    return {
      directoryId: node.directoryId,
      listenerName: LISTENER_NAME,
      listeners: [],
      endpoints: [{ name: LISTENER_NAME, host: joining.host, port: joining.port }],
      bootstrapVoters: votersOf(controllers),
      // While the new controller catches up, its log may name only voters that were removed long
      // ago.
      bootstrapServers: controllers,
    };
  }
  const { listeners, advertisedListeners, voters, bootstrapServers } = nodeConfig(properties);
  const listenerName = listeners[0].name;
  const staticVoters = voters.map((voter) => ({ ...voter, directoryId: ZERO_UUID }));
  const bootstrapVoters = votersOf(
    controllers.length > 0 ? controllers : staticVoters,
    listenerName,
  );
  const { directoryId } = node;
  const endpoints = advertisedListeners.map(({ name, host, port }) => ({ name, host, port }));
  return { directoryId, listenerName, listeners, endpoints, bootstrapVoters, bootstrapServers };
}

/** Voters that name no listener get `defaultListener`. */
export function votersOf(
  voters: readonly InitialVoter[],
  defaultListener = LISTENER_NAME,
): Voter[] {
  return voters.map(({ id, directoryId, host, port, listenerName = defaultListener }) => ({
    id,
    directoryId,
    endpoints: [{ name: listenerName, host, port }],
  }));
}

/** Kafka's id of the security protocol of a listener; that of PLAINTEXT for an unknown listener. */
export function securityProtocolId(listeners: readonly Listener[], listenerName: string): number {
  const listener = listeners.find(({ name }) => name === listenerName);
  return SECURITY_PROTOCOLS.indexOf(listener?.securityProtocol ?? "PLAINTEXT");
}
