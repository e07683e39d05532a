/** Where a replica reaches the others: the voters, the bootstrap servers, and a leader that is not among the known voters. */

import { type Endpoint, endpointOn, type Voter } from "./voter-set.ts";

export type Address = Pick<Endpoint, "host" | "port">;

/** The node id of a bootstrap server is unknown. As in Kafka, the servers get the ids from this one downwards. */
const FIRST_BOOTSTRAP_ID = -2;

export class PeerEndpoints {
  readonly bootstrapIds: readonly number[];
  readonly #listenerName: string;
  readonly #bootstrapServers: readonly Address[];
  #leader: Pick<Voter, "id" | "endpoints"> | null = null;

  /** `bootstrapServers` are those of controller.quorum.bootstrap.servers. */
  constructor(listenerName: string, bootstrapServers: readonly Address[]) {
    this.#listenerName = listenerName;
    this.#bootstrapServers = bootstrapServers;
    this.bootstrapIds = bootstrapServers.map((_, index) => FIRST_BOOTSTRAP_ID - index);
  }

  /** Notes the endpoints that a leader has announced. */
  onLeader(id: number, endpoints: readonly Endpoint[]): void {
    if (endpoints.length > 0) this.#leader = { id, endpoints };
  }

  /** Notes the NodeEndpoints of a response, which name the leader on the listener of the request. */
  onNodeEndpoints(nodes: readonly (Address & { readonly nodeId: number })[]): void {
    for (const { nodeId, host, port } of nodes) {
      this.onLeader(nodeId, [{ name: this.#listenerName, host, port }]);
    }
  }

  /** The endpoint of a voter, of the leader or of a bootstrap server; null if it is unknown. */
  find(id: number, voters: readonly Voter[]): Endpoint | null {
    const name = this.#listenerName;
    const server = this.#bootstrapServers[FIRST_BOOTSTRAP_ID - id];
    if (server !== undefined) return { name, host: server.host, port: server.port };
    const voter = voters.find((candidate) => candidate.id === id);
    const leader = this.#leader?.id === id ? this.#leader : undefined;
    return endpointOn(name, voter) ?? endpointOn(name, leader) ?? null;
  }
}
