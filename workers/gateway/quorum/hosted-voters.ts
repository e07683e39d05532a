/**
 * On Cloudflare, the gateway has to create a controller before adding it as a voter, and delete it
 * after removing it. The routes in `routes/quorum/voters.ts` use this class for those steps. Each
 * step is safe to repeat, so a client can retry an interrupted request.
 */

import type { Uuid } from "../../../src/base/uuid.ts";
import type { ControllerEndpoint } from "../../../src/controller/call-data/controller-facts.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import type { QuorumDescription } from "../../../src/controller/call-data/read-result.ts";
import { joiningDocument } from "../../../src/controller/quorum/hosted-quorum.ts";
import { AclOperation, CLUSTER_NAME, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import type { LifecycleReply } from "../../bindings/lifecycle.ts";
import { MAX_CONTROLLERS } from "../../bindings/placement.ts";
import { type Timers, withDeadline } from "../../bindings/timers.ts";
import { badRequest, HttpError, unavailable } from "../http/kafka-error.ts";
import { newUuid } from "../http/kafka-uuid.ts";
import type { ControllerHost } from "./controller-transport.ts";
import { timedCall } from "./create-cluster.ts";
import type { QuorumClient } from "./quorum-client.ts";

export interface NewController {
  readonly id: number;
  readonly region?: string | undefined;
  /** A voter that will be removed, so that its region is free for the new controller. */
  readonly replacedId?: number | undefined;
  /** Default: the lowest free port, counting from the cluster's first port. */
  readonly port?: number | undefined;
}

type JoiningController = Extract<LifecycleReply, { kind: "joining" }>;

const HOST_TIMEOUT_MS = 15_000;
const REGION_TIMEOUT_MS = 2000;

/** The error for a change of voters or leader that is not possible now, but may be on a retry. */
export function notPossibleYet(message: string): HttpError {
  return new HttpError(409, 40905, message);
}

/**
 * The location hint of a voter, or null if it has none. Undefined on the local hosts, and if the
 * voter does not respond.
 */
export async function regionOf(
  host: ControllerHost | undefined,
  timers: Timers,
  voterId: number,
): Promise<string | null | undefined> {
  if (host === undefined) return undefined;
  return withDeadline(timers, REGION_TIMEOUT_MS, host.regionOf(voterId)).catch(() => undefined);
}

export class HostedVoters {
  readonly #client: QuorumClient;
  readonly #host: ControllerHost;

  private constructor(client: QuorumClient, host: ControllerHost) {
    this.#client = client;
    this.#host = host;
  }

  /** Null on the local hosts. Throws unless the caller may change the voters. */
  static async of(client: QuorumClient): Promise<HostedVoters | null> {
    const { host } = client.transport;
    if (host === undefined) return null;
    await client.authenticate({
      operation: AclOperation.ALTER,
      resourceType: ResourceType.CLUSTER,
      resourceName: CLUSTER_NAME,
    });
    return new HostedVoters(client, host);
  }

  /**
   * Creates the controller as an observer, unless it is already waiting to join. Returns null if
   * the ID belongs to a voter.
   */
  async create(wanted: NewController): Promise<JoiningController | null> {
    const { id, region, replacedId, port } = wanted;
    const quorum = await this.#committedQuorum();
    if (directoryOf(quorum, id) !== undefined) return null;
    await this.#checkNew(wanted, quorum);
    const document = await this.#documentFor(wanted, quorum);
    const failure = `Controller ${id} could not be created, and is not a voter. Retry, or use another ID.`;
    const voterIds = quorum.voters.map((one) => one.replicaId).filter((one) => one !== replacedId);
    const create = () => this.#send(this.#host.create(id, document, { region, voterIds }), failure);
    let reply = await create();
    const isMisplaced = ({ port: own }: JoiningController): boolean =>
      own !== (port ?? own) || quorum.endpoints.some((voter) => voter.port === own);
    if (reply.kind !== "joining" || isMisplaced(reply)) {
      // We have to erase the controller and start again. Check first that it has not become a voter
      // since we last looked.
      if (directoryOf(await this.#committedQuorum(), id) !== undefined) return null;
      await this.#delete(id, reply.kind === "joining" ? reply.directoryId : undefined);
      reply = await create();
    }
    if (reply.kind === "joining") return reply;
    throw notPossibleYet(
      `Controller ${id} still has the storage of a former voter. Retry, or use another id.`,
    );
  }

  /** The directory id of a voter; undefined for any other node. */
  async directoryOf(id: number): Promise<Uuid | undefined> {
    return directoryOf(await this.#quorum(), id);
  }

  /**
   * Deletes a controller unless it is a voter; returns whether it had storage. `removedDirectoryId`
   * is the directory that this request has removed from the voters.
   */
  async deleteUnlessVoter(id: number, removedDirectoryId: Uuid | undefined): Promise<boolean> {
    const quorum = await this.#committedQuorum();
    if (directoryOf(quorum, id) !== undefined) return false;
    if (removedDirectoryId === undefined && !(await this.#mayExist(id, quorum))) return false;
    return this.#delete(id, removedDirectoryId);
  }

  onVotersChanged(): Promise<void> {
    return this.#host.onVotersChanged();
  }

  /**
   * Whether the cluster knows of such a controller. We must not call an unknown ID, because the
   * call would create a Durable Object.
   */
  async #mayExist(id: number, { observers }: QuorumDescription): Promise<boolean> {
    const { controllers } = await this.#client.readAsGateway({ what: "controllers" });
    if (controllers.some(({ controllerId }) => controllerId === id)) return true;
    return observers.some(({ replicaId }) => replicaId === id) && !(await this.#isBroker(id));
  }

  async #delete(id: number, directoryId: Uuid | undefined): Promise<boolean> {
    const failure = `Controller ${id} is not a voter now, but its storage could not be deleted. Remove it again once it responds. If the quorum is short of a voter, add one with another ID.`;
    const reply = await this.#send(this.#host.delete(id, directoryId), failure);
    if (reply.kind === "deleted") return reply.hadStorage;
    throw notPossibleYet(
      `Controller ${id} cannot be deleted yet, because a request has tried to add it in the last 10 s. Retry later.`,
    );
  }

  async #checkNew({ id, port }: NewController, quorum: QuorumDescription): Promise<void> {
    const { endpoints } = quorum;
    if (await this.#isBroker(id)) throw badRequest(`Node ${id} is a broker. Use another id.`);
    if (endpoints.length >= MAX_CONTROLLERS)
      throw badRequest(`A quorum has at most ${MAX_CONTROLLERS} voters. Remove one first.`);
    if (port !== undefined) checkPort(port, quorum);
    const owner = endpoints.find((voter) => voter.port === port);
    if (owner !== undefined)
      throw badRequest(
        `Port ${port} is already used by controller ${owner.id}. Choose another port, or omit it.`,
      );
  }

  async #documentFor(
    { id, port }: NewController,
    quorum: QuorumDescription,
  ): Promise<FormatDocument> {
    const { transport, timers } = this.#client;
    const status = timedCall(transport, timers)(quorum.leaderId, { kind: "status" });
    const reply = await status.catch(() => null);
    const source = reply?.kind === "status" ? reply.status.document : null;
    const [first] = quorum.bootstrapEndpoints;
    if (source === null || first === undefined)
      throw unavailable("The active controller does not respond. Nothing was changed.");
    const voters = quorum.endpoints.map((one) => ({
      ...one,
      directoryId: directoryOf(quorum, one.id) ?? "",
    }));
    const joining = {
      id,
      directoryId: newUuid(),
      host: first.host,
      port: port ?? freePort(first.port, voters),
    };
    return joiningDocument(source, joining, voters);
  }

  /** Throws 503 with the text `failure` if the controller cannot be reached. */
  async #send(sent: Promise<LifecycleReply>, failure: string): Promise<LifecycleReply> {
    const reply = await withDeadline(this.#client.timers, HOST_TIMEOUT_MS, sent).catch(
      (error: Error) => {
        throw unavailable(`${failure} (${error.message})`, error);
      },
    );
    if (reply.kind === "refused") throw badRequest(reply.message);
    return reply;
  }

  async #isBroker(brokerId: number): Promise<boolean> {
    return (await this.#client.readAsGateway({ what: "broker", brokerId })).broker !== null;
  }

  async #quorum(): Promise<QuorumDescription> {
    return (await this.#client.readAsGateway({ what: "quorum" })).quorum;
  }

  /**
   * Describes the quorum, or throws 409 if its voters are not committed. An uncommitted removal can
   * be rolled back, and then the removed voter is needed again.
   */
  async #committedQuorum(): Promise<QuorumDescription> {
    const quorum = await this.#quorum();
    if (quorum.hasCommittedVoters) return quorum;
    throw notPossibleYet("The last election or change of the voters is not committed yet.");
  }
}

function directoryOf({ voters }: QuorumDescription, id: number): Uuid | undefined {
  return voters.find(({ replicaId }) => replicaId === id)?.directoryId;
}

/**
 * Throws 400 unless the port is among those chosen when the cluster was created. With a free
 * choice, a cluster's administrator could direct its brokers to another cluster's bridge, or make
 * its own bridge take that cluster's port.
 */
function checkPort(port: number, { bootstrapEndpoints }: QuorumDescription): void {
  const firstPorts = bootstrapEndpoints.map((endpoint) => endpoint.port);
  const [first = 0] = firstPorts;
  const last = first + MAX_CONTROLLERS - 1;
  if (firstPorts.includes(port) || (port >= first && port <= last)) return;
  throw badRequest(`Invalid port ${port}: this cluster has the ports ${first} to ${last}.`);
}

/** Reuses the ports of removed voters, so that the ports stay in a small range. */
function freePort(firstPort: number, voters: readonly ControllerEndpoint[]): number {
  let port = firstPort;
  while (voters.some((voter) => voter.port === port)) port += 1;
  return port;
}
