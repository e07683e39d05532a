// Kafka connections that Cloudflare passes to the `connect` handler (docs/operating/inbound-tcp.md). One port serves all voters of
// all clusters: the user name of SASL selects the cluster, and the connection goes to its leader. A controller gets the connection
// only after the authentication, and treats it like one of a bridge.

import { addressPath } from "../../src/base/ip-address.ts";
import { parseToken } from "../../src/controller/api/access-token-text.ts";
import { clientHost, UNKNOWN_HOST } from "../../src/controller/authorization/client-host.ts";
import { TIMEOUT_MS } from "../../src/controller/kafka/sasl-connections.ts";
import { FAILURE } from "../../src/controller/sasl/plain-server.ts";
import {
  type Failure,
  type Success,
  UNVERIFIABLE,
  violation,
} from "../../src/controller/sasl/sasl-outcome.ts";
import { TOO_MANY_FAILURES } from "../../src/controller/sasl/sasl-server.ts";
import { FairConnectionLimit } from "../../src/limits/fair-connection-limit.ts";
import type { Path } from "../../src/limits/fair-tree.ts";
import type { PlainMessage } from "../../src/protocol/sasl/plain-message.ts";
import { CLUSTER_NAME_PATTERN } from "../bindings/cluster-record.ts";
import { localController } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { encodeHeader } from "../bindings/stream-header.ts";
import { MAX_UNAUTHENTICATED } from "../controller/connections.ts";
import {
  credentialsText,
  GATEWAY_ADDRESS,
  type GatewayHeader,
  hostOf,
  pipe,
} from "../controller/kafka-socket.ts";
import { errorText } from "../controller/log.ts";
import { secretHash, unauthenticated } from "../gateway/auth/bearer.ts";
import type { FailedAuthenticationLimit } from "../gateway/auth/failed-authentication-limit.ts";
import { HttpError, unavailable } from "../gateway/http/kafka-error.ts";
import { realTimers, withDeadline } from "../gateway/http/timers.ts";
import { requestLogLine, withCluster } from "../gateway/quorum/request-log-line.ts";
import { RequestState } from "../gateway/quorum/request-state.ts";
import { resolverOf } from "../registry/cluster-resolver.ts";
import { authenticateBroker, knownLeaderId, quorumClientOf } from "./broker-access.ts";
import { logIn } from "./sasl-login.ts";

interface Client {
  readonly path: Path;
  /** Only the request that has accepted a socket can close it. */
  readonly evicted: PromiseWithResolvers<null>;
}

interface Login extends Success {
  readonly leader: DurableObjectStub;
  readonly header: GatewayHeader;
}

export class KafkaTcp {
  readonly #failureLimit: FailedAuthenticationLimit;
  readonly #writeLogLine: (line: string) => void;
  readonly #unauthenticated = new FairConnectionLimit<Client>(
    MAX_UNAUTHENTICATED,
    "unauthenticated",
  );

  /** `writeLine` receives one JSON line for each client that sends credentials. */
  constructor(failureLimit: FailedAuthenticationLimit, writeLine: (line: string) => void) {
    this.#failureLimit = failureLimit;
    this.#writeLogLine = writeLine;
  }

  /** Serves one connection until it ends. */
  async serve(socket: Socket, env: Env): Promise<void> {
    try {
      // On the local hosts, which have no registry, the handler gets only the CONNECT requests of the HTTP port.
      const login = env.REGISTRY === undefined ? null : await this.#logIn(socket, env);
      if (login === null) return;
      const controller = login.leader.connect(GATEWAY_ADDRESS);
      const writer = controller.writable.getWriter();
      await writer.write(encodeHeader(login.header));
      writer.releaseLock();
      await pipe(socket, controller);
    } catch {
      // A client that breaks the protocol gets no response. After a reset by either side, the client reconnects.
    } finally {
      // Not awaited: with a pending read the socket stays open until this handler returns.
      socket.close().catch(() => undefined);
    }
  }

  async #logIn(socket: Socket, env: Env): Promise<Login | null> {
    const host = hostOf((await socket.opened).remoteAddress);
    const address = host === undefined ? null : clientHost(host);
    const evicted = Promise.withResolvers<null>();
    const client = { path: addressPath(address), evicted };
    this.#unauthenticated.add(client)?.connection.evicted.resolve(null);
    try {
      const login = logIn(socket, (message) => this.#verify(env, address, message));
      return await withDeadline(realTimers, TIMEOUT_MS, Promise.race([login, evicted.promise]));
    } finally {
      this.#unauthenticated.remove(client);
    }
  }

  async #verify(
    env: Env,
    address: string | null,
    { username, password }: PlainMessage,
  ): Promise<Login | Failure> {
    const startMs = realTimers.nowMs();
    const request = new RequestState();
    const resolver = resolverOf(env);
    let cluster = resolver.vacant;
    const log = (status: number, reason?: string): void => {
      const summary = {
        method: "SASL",
        route: "tcp",
        status,
        elapsedMs: realTimers.nowMs() - startMs,
      };
      const line = requestLogLine(summary, request, reason);
      this.#writeLogLine(withCluster(line, cluster.CLUSTER?.record?.name));
    };
    try {
      if (CLUSTER_NAME_PATTERN.test(username)) cluster = await resolver.resolve(username);
      this.#failureLimit.check(address, startMs, cluster.CLUSTER?.record?.name);
      const token = parseToken(password);
      if (token === null || !CLUSTER_NAME_PATTERN.test(username))
        throw unauthenticated(
          "The user must be the name of a cluster, and the password an access token.",
        );
      const credentials = { tokenId: token.tokenId, secretHash: await secretHash(token.secret) };
      request.identity = { requestId: request.id, host: address ?? UNKNOWN_HOST, credentials };
      const login = await loginAt(cluster, request, request.identity.host);
      log(200);
      return login;
    } catch (error) {
      if (!(error instanceof HttpError)) {
        log(500, errorText(error));
        return UNVERIFIABLE;
      }
      log(error.status, error.message);
      if (error.status !== 401 && error.status !== 404) return failureOf(error);
      await this.#failureLimit.recordFailure(
        address,
        realTimers.nowMs(),
        env.AUTHENTICATION_LIMIT ?? null,
        cluster.CLUSTER?.record?.name,
      );
      return { ...FAILURE, reason: error.message };
    }
  }
}

/** Throws an HttpError. */
async function loginAt(cluster: Env, request: RequestState, host: string): Promise<Login> {
  const credentials = await authenticateBroker(quorumClientOf(cluster, request));
  const leaderId = knownLeaderId(cluster);
  if (credentials === null || leaderId === null) throw unavailable("No active controller.");
  return {
    kind: "success",
    bytes: new Uint8Array(0),
    account: credentials.tokenId,
    principal: credentials.principal,
    proof: "access-token",
    leader: localController(cluster, leaderId),
    header: { host, credentials: credentialsText(credentials) },
  };
}

function failureOf({ status, errorCode }: HttpError): Failure {
  if (status === 403) return violation("the token needs CLUSTER_ACTION on the cluster");
  return errorCode === 42903 ? TOO_MANY_FAILURES : UNVERIFIABLE;
}
