/**
 * Where a replica reaches the others: the voters, the bootstrap servers, and a leader that is not
 * among the known voters.
 */

import { isLoopback } from "../../base/ip-address.ts";
import { type Endpoint, endpointOn, type Voter } from "./voter-set.ts";

export type Address = Pick<Endpoint, "host" | "port">;

/** Compares host names without regard to case. */
export function isSameAddress(a: Address | undefined, b: Address | undefined): boolean {
  return a?.host.toLowerCase() === b?.host.toLowerCase() && a?.port === b?.port;
}

/** Whether a voter with a network address advertises one that only its own machine can reach. */
export function advertisesLoopback(
  listed: Pick<Address, "host">,
  advertised: Pick<Address, "host">,
): boolean {
  return isLoopback(advertised.host) && !isLoopback(listed.host);
}

/** Whether both have the same listeners at the same addresses, in any order. */
export function hasSameEndpoints(
  a: Pick<Voter, "endpoints">,
  b: Pick<Voter, "endpoints">,
): boolean {
  return (
    a.endpoints.length === b.endpoints.length &&
    b.endpoints.every((endpoint) => isSameAddress(endpoint, endpointOn(endpoint.name, a)))
  );
}

/**
 * The node id of a bootstrap server is unknown. As in Kafka, the servers get the ids from this one
 * downwards.
 */
export const FIRST_BOOTSTRAP_ID = -2;
const MAX_BOOTSTRAP_SERVERS = 64;

export class PeerEndpoints {
  readonly #listenerName: string;
  readonly #bootstrapServers: Address[];
  #reached: { readonly id: number; readonly endpoint: Endpoint; readonly epoch: number } | null =
    null;
  #leader: (Pick<Voter, "id" | "endpoints"> & { readonly epoch: number }) | null = null;
  /** The last epoch whose leader has answered a fetch. */
  #fetchedEpoch = -1;
  /** By ID, the announced address of each static voter that did not respond at its listed one. */
  readonly #moved = new Map<number, Endpoint>();

  /** `bootstrapServers` are those of controller.quorum.bootstrap.servers. */
  constructor(listenerName: string, bootstrapServers: readonly Address[]) {
    this.#listenerName = listenerName;
    this.#bootstrapServers = [...bootstrapServers];
  }

  get bootstrapIds(): readonly number[] {
    return this.#bootstrapServers.map((_, index) => FIRST_BOOTSTRAP_ID - index);
  }

  /** Adds the addresses that are not known yet, up to `MAX_BOOTSTRAP_SERVERS`. */
  addBootstrapServers(addresses: readonly Address[]): void {
    const servers = this.#bootstrapServers;
    for (const { host, port } of addresses) {
      const isKnown = servers.some((server) => isSameAddress(server, { host, port }));
      if (!isKnown && servers.length < MAX_BOOTSTRAP_SERVERS) servers.push({ host, port });
    }
  }

  /**
   * Notes the address at which the leader has responded. In this epoch it takes precedence over the
   * announced one.
   */
  onLeaderReached(id: number, endpoint: Endpoint, epoch: number): void {
    this.#reached = { id, endpoint, epoch };
  }

  /**
   * Forgets the address from `onLeaderReached`, because another controller has answered there. That
   * happens with a load balancer, or a host name with several IP addresses.
   */
  onLeaderMissed(): void {
    this.#reached = null;
  }

  onLeaderFetched(epoch: number): void {
    this.#fetchedEpoch = epoch;
  }

  /**
   * Switches between a static leader's listed and announced address, unless the one in use has
   * worked in this epoch. The choice outlasts the epoch, which can end before the next attempt. A
   * leader on another machine has not moved to localhost, where we would only call ourselves.
   */
  onStaticLeaderLost(voter: Voter, epoch: number): void {
    const { id } = voter;
    if (this.#fetchedEpoch === epoch || this.#moved.delete(id) || this.#leader?.id !== id) return;
    const announced = endpointOn(this.#listenerName, this.#leader);
    const listed = endpointOn(this.#listenerName, voter);
    if (announced && !(listed && advertisesLoopback(listed, announced)))
      this.#moved.set(id, announced);
  }

  /**
   * The endpoint of a leader that is in controller.quorum.voters. The listed address comes first,
   * because nobody has checked the announced one. Kafka's sample file advertises localhost.
   */
  findStaticLeader(voter: Voter): Endpoint | undefined {
    return this.#moved.get(voter.id) ?? endpointOn(this.#listenerName, voter);
  }

  /** The ids of the bootstrap servers that are not at the address of one of `voters`. */
  bootstrapIdsBesides(voters: readonly Voter[]): number[] {
    const known = voters.flatMap(({ endpoints }) => endpoints);
    return this.bootstrapIds.filter((id) => {
      const server = this.#bootstrapServers[FIRST_BOOTSTRAP_ID - id];
      return !known.some((endpoint) => isSameAddress(endpoint, server));
    });
  }

  /** Notes the endpoints that the leader of an epoch has announced. */
  onLeader(id: number, endpoints: readonly Endpoint[], epoch: number): void {
    if (endpoints.length > 0 && epoch >= (this.#leader?.epoch ?? 0))
      this.#leader = { id, endpoints, epoch };
  }

  /**
   * Notes the NodeEndpoints of a response, which name the leader on the listener of the request.
   */
  onNodeEndpoints(nodes: readonly (Address & { readonly nodeId: number })[], epoch: number): void {
    for (const { nodeId, host, port } of nodes) {
      this.onLeader(nodeId, [{ name: this.#listenerName, host, port }], epoch);
    }
  }

  /**
   * The endpoint of a voter, of the leader or of a bootstrap server; null if it is unknown. An
   * address that the leader of `epoch` has announced takes precedence over the voter set, which is
   * outdated if this replica is behind.
   */
  find(id: number, voters: readonly Voter[], epoch = -1): Endpoint | null {
    const name = this.#listenerName;
    const server = this.#bootstrapServers[FIRST_BOOTSTRAP_ID - id];
    if (server !== undefined) return { name, host: server.host, port: server.port };
    if (this.#reached?.id === id && this.#reached.epoch === epoch) return this.#reached.endpoint;
    const voter = voters.find((candidate) => candidate.id === id);
    const leader = this.#leader?.id === id ? this.#leader : undefined;
    const announced = endpointOn(name, leader);
    const listed = endpointOn(name, voter);
    return (leader?.epoch === epoch ? (announced ?? listed) : (listed ?? announced)) ?? null;
  }
}
