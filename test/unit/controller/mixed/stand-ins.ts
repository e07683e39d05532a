/**
 * A quorum in virtual time in which some controllers stand in for Apache's: they exchange only
 * requests of Kafka's protocol with the others. `test/kafka/mixed` runs the real ones.
 */

import type { Damage } from "../../../../src/base/damage-error.ts";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { PeerSoftware } from "../../../../src/controller/quorum/apache-peers.ts";
import { readRequest, readRequestBody } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat, type VoterSource } from "../../../harness/controller/cluster-options.ts";
import { creation, joinBroker } from "../kafka/requests.ts";

export const ANONYMOUS = { requestId: "request", host: "127.0.0.1", credentials: null };

interface Options {
  readonly controllers?: number;
  readonly source?: VoterSource;
}

export class StandIns extends Cluster {
  /** The calls of these controllers and those to them never end. */
  readonly silentIds = new Set<number>();
  /** The leader at the start, then the other controllers. */
  readonly byRole: [number, number, number, ...number[]];
  readonly #software = new Map<number, PeerSoftware>();

  /** All controllers are Quorate's until `replace`. Broker 101 is registered. */
  constructor({ controllers = 3, source = "initial" }: Options = {}) {
    super({
      seed: 5,
      controllers,
      properties: {
        "broker.session.timeout.ms": "6000000",
        "quorate.http.authentication.required": "false",
      },
      ownFormat: (shared, id) => ownFormat(shared, id, source),
    });
    const leader = this.leader();
    this.byRole = [leader, ...this.ids.filter((id) => id !== leader)] as [number, number, number];
    joinBroker(this, this.connect(leader));
    this.run(1000);
    this.route = (from, to, bytes) => this.#route(from, to, bytes);
  }

  /** Lets controllers count as that software from now on. */
  replace(ids: readonly number[], software: PeerSoftware = "apache"): void {
    for (const id of ids) this.#software.set(id, software);
    for (const id of this.ids) this.connectPeers(id);
  }

  /** Does what the transport does after a start. A stand-in uses only Kafka's requests itself. */
  connectPeers(id: number): void {
    for (const peerId of this.ids.filter((one) => one !== id)) {
      const own = this.#softwareOf(id) === "quorate" ? "quorate" : "apache";
      const software = this.#softwareOf(peerId) === "quorate" ? own : this.#softwareOf(peerId);
      this.deliver(id, { kind: "peer-software", id: peerId, software });
    }
  }

  restart(id: number): void {
    this.start(id);
    this.connectPeers(id);
  }

  override repair(id: number, damage: Damage): void {
    super.repair(id, damage);
    this.connectPeers(id);
  }

  createTopic(name: string, at = this.leader()): void {
    this.connect(at).call("createTopics", creation(name));
  }

  readTopics(id: number): () => string[] | ApiReply {
    const read = { what: "topics", page: { after: null, limit: 100 } } as const;
    const awaitReply = this.post(id, { kind: "read", sender: null, read });
    return () => {
      const reply = awaitReply();
      const isListed = reply.kind === "result" && reply.result.what === "topics";
      return isListed ? reply.result.topics.map(({ name }) => name) : reply;
    };
  }

  write(id: number, name: string, fields: Partial<Extract<ApiRequest, { kind: "write" }>> = {}) {
    const request = { sender: ANONYMOUS, api: "createTopics", body: creation(name) } as const;
    return this.api(id, { kind: "write", ...request, ...fields });
  }

  #softwareOf(id: number): PeerSoftware {
    return this.#software.get(id) ?? "quorate";
  }

  #route(from: number, to: number, bytes: Uint8Array): "pass" | "fail" | "lose" {
    if (this.silentIds.has(from) || this.silentIds.has(to)) return "lose";
    const isApacheRegistration = [from, to].some((id) => this.#softwareOf(id) !== "quorate");
    if (bytes[0] === 0xff) return isApacheRegistration ? "fail" : "pass";
    const frame = readRequest(bytes);
    if (frame.api !== "vote" || this.#softwareOf(to) !== "apache-without-pre-votes") return "pass";
    return readRequestBody("vote", frame).topics[0]?.partitions[0]?.preVote ? "fail" : "pass";
  }
}
