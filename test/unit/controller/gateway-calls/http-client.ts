/** HTTP clients as the controllers see them: requests of the gateway with an access token. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import { encodeUtf8 } from "../../../../src/base/byte-writer.ts";
import type { Uuid } from "../../../../src/base/uuid.ts";
import type { TokenChange } from "../../../../src/controller/call-data/access-tokens.ts";
import type {
  Consistency,
  Precondition,
  WriteApi,
} from "../../../../src/controller/call-data/api.ts";
import type { RequestIdentity } from "../../../../src/controller/call-data/request-identity.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type {
  MetadataRead,
  ReadResult,
} from "../../../../src/controller/requests/reads/read-table.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Creation } from "../../state/acls/acls.ts";
import { TOPIC } from "../authorization/permission-row.ts";
import { creation, heartbeat, registration } from "../kafka/requests.ts";

export interface Secret {
  readonly tokenId: string;
  readonly secret: string;
}

export const ADMIN: Secret = { tokenId: "admin-token-", secret: "the first secret" };

export function hashOf(secret: string): Uint8Array {
  return sha256(encodeUtf8(secret));
}

/** A cluster with authentication and an authorizer. User:admin is a super user. */
export function guardedCluster({
  controllers = 1,
  properties = {},
  workBudget,
}: {
  readonly controllers?: number;
  readonly properties?: Readonly<Record<string, string>>;
  readonly workBudget?: number;
} = {}): Cluster {
  const cluster = new Cluster({
    seed: 7,
    controllers,
    ...(workBudget === undefined ? {} : { workBudget }),
    metadataVersion: 33,
    properties: {
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:admin",
      ...properties,
    },
    accessToken: {
      tokenId: ADMIN.tokenId,
      principal: "User:admin",
      secretHash: bytesToHex(hashOf(ADMIN.secret)),
    },
  });
  cluster.format();
  return cluster;
}

/** Registers and unfences a broker, so that topics can be created. */
export function joinBroker(cluster: Cluster, leader: number, brokerId = 101): void {
  const { brokerEpoch } = cluster.callAsPeer(
    leader,
    "brokerRegistration",
    registration(cluster, brokerId),
  );
  cluster.callAsPeer(leader, "brokerHeartbeat", heartbeat(brokerId, brokerEpoch));
}

/**
 * A guarded cluster with one topic, a client for its super user, and one for alice, who has no
 * permissions.
 */
export function clusterWithTopic() {
  const cluster = guardedCluster();
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  const { topics } = cluster.callAsPeer(admin.target, "createTopics", creation(TOPIC));
  const topicId: Uuid = topics[0]?.topicId ?? "";
  return { cluster, admin, alice: admin.newClient("User:alice"), topicId };
}

export class HttpClient {
  readonly #cluster: Cluster;
  readonly #secret: Secret | null;
  /** The id of the controller that gets the requests. */
  target: number;

  constructor(cluster: Cluster, secret: Secret | null = ADMIN, target = cluster.leader()) {
    this.#cluster = cluster;
    this.#secret = secret;
    this.target = target;
  }

  get sender(): RequestIdentity {
    const secret = this.#secret;
    return {
      requestId: "request-1",
      host: "10.0.0.1",
      credentials:
        secret === null ? null : { tokenId: secret.tokenId, secretHash: hashOf(secret.secret) },
    };
  }

  /** Creates an access token for a principal and returns a client that uses it. */
  newClient(principal: string, lifetimeMs: number | null = null): HttpClient {
    const name = principal.slice(principal.indexOf(":") + 1);
    const secret = { tokenId: `${name}-token-----`.slice(0, 12), secret: `secret of ${name}` };
    const reply = this.change({
      what: "create",
      tokenId: secret.tokenId,
      principal,
      secretHash: hashOf(secret.secret),
      description: "",
      lifetimeMs,
    });
    if (reply.kind !== "token-changed") throw new Error(JSON.stringify(reply));
    return new HttpClient(this.#cluster, secret, this.target);
  }

  /** Creates a second token of the administrator, and returns a client that uses it. */
  addAdministratorToken(tokenId = "spare-token-", lifetimeMs: number | null = null): HttpClient {
    const token = { tokenId, principal: "User:admin", secretHash: hashOf("spare") };
    this.change({ what: "create", ...token, description: "", lifetimeMs });
    return new HttpClient(this.#cluster, { tokenId, secret: "spare" }, this.target);
  }

  ask(request: ApiRequest): ApiReply {
    return this.#cluster.api(this.target, request);
  }

  read(read: MetadataRead, consistency: Consistency = { kind: "committed" }): ApiReply {
    return this.ask({ kind: "read", sender: this.sender, read, consistency });
  }

  /** The result of a read. Throws if it is refused. */
  result<W extends MetadataRead["what"]>(
    read: Extract<MetadataRead, { what: W }>,
  ): Extract<ReadResult, { what: W }> {
    const reply = this.read(read);
    if (reply.kind !== "result") throw new Error(JSON.stringify(reply));
    return reply.result as Extract<ReadResult, { what: W }>;
  }

  written<N extends WriteApi>(api: N, body: RequestInit<N>, precondition?: Precondition): ApiReply {
    return this.ask(this.writing(api, body, precondition));
  }

  writing<N extends WriteApi>(
    api: N,
    body: RequestInit<N>,
    precondition?: Precondition,
  ): ApiRequest {
    const rest = precondition === undefined ? {} : { precondition };
    return { kind: "write", sender: this.sender, api, body, ...rest };
  }

  change(change: TokenChange): ApiReply {
    return this.ask({ kind: "change-token", sender: this.sender, change });
  }

  allow(...creations: readonly Creation[]): void {
    const reply = this.written("createAcls", { creations: [...creations] });
    if (reply.kind !== "written") throw new Error(JSON.stringify(reply));
  }
}

/** The kind of the reply, or the error of a refusal. */
export function verdict(reply: ApiReply): string {
  return reply.kind === "refused" ? reply.error : reply.kind;
}

/** One request of each kind. None of them waits. */
export function requestsOf(client: HttpClient): ApiRequest[] {
  const { sender } = client;
  const log = { form: "raw", fromOffset: 0, maxRecords: 1, maxWaitMs: 0 } as const;
  return [
    client.writing("createTopics", creation("orders")),
    { kind: "change-token", sender, change: { what: "revoke", tokenId: ADMIN.tokenId } },
    { kind: "authenticate", sender, right: null },
    { kind: "read", sender, read: { what: "cluster" } },
    {
      kind: "read",
      sender,
      read: { what: "cluster" },
      consistency: { kind: "min-offset", offset: 0, anywhere: true },
    },
    { kind: "log", sender, ...log },
  ];
}
