/** The gateway with complete controllers in virtual time. */

import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import { isBatchedRead, lacksOffset } from "../../../workers/bindings/batched-reads.ts";
import { parseVariable } from "../../../workers/bindings/variables.ts";
import { createApp } from "../../../workers/gateway/app.ts";
import {
  type Access,
  AUTHENTICATION_REQUIRED,
  isAuthenticationRequired,
} from "../../../workers/gateway/auth/access.ts";
import { withSecret } from "../../../workers/gateway/auth/bearer.ts";
import type {
  ControllerHost,
  ControllerTransport,
} from "../../../workers/gateway/quorum/controller-transport.ts";
import { decodeCall, encodeCall } from "../../../workers/machine/gateway-codec.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import type { ClusterOptions } from "../../harness/controller/cluster-options.ts";
import { requireDocumented } from "./documented-errors.ts";
import { VirtualTimers } from "./http/virtual-timers.ts";

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  // biome-ignore lint/suspicious/noExplicitAny: whatever JSON a test goes on to compare.
  readonly body: any;
}

export interface LiveOptions extends Pick<ClusterOptions, "ownFormat" | "workBudget"> {
  readonly controllers?: readonly number[];
  readonly metadataVersion?: number;
  /** For `secured`: feature levels that replace those of a new cluster. */
  readonly features?: Readonly<Record<string, number>>;
  /** The properties of every controller, by Kafka's names. */
  readonly properties?: Readonly<Record<string, string>>;
  /** The bootstrap token, for deployments with authentication. */
  readonly bootstrapToken?: string;
  readonly host?: ControllerHost | undefined;
}

/** Turns authentication off. */
const OPEN = { [AUTHENTICATION_REQUIRED]: "false" };
const REQUIRED = { [AUTHENTICATION_REQUIRED]: "true" };
export const BOOTSTRAP_TOKEN = "a bootstrap token that nobody guesses".replaceAll(" ", "-");

/** Turns Kafka's authorizer on and allows what no ACL denies. */
export const WITH_AUTHORIZER = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
} as const;

export class LiveGateway implements ControllerTransport {
  readonly cluster: Cluster;
  readonly host: ControllerHost | undefined;
  /** The parsed log lines. */
  readonly lines: Record<string, unknown>[] = [];
  readonly #app: ReturnType<typeof createApp>;
  readonly #dead = new Set<number>();
  /** Makes this the gateway on the machine of a controller. */
  nearestId: number | null = null;
  /** The access token of requests without an Authorization header. */
  token: string | null = null;
  /** The id of the last access token that was created here. */
  tokenId = "";
  /** The calls to controllers, oldest first. */
  readonly requests: ApiRequest[] = [];
  /** Intercepts calls: it can call the controller or return another reply. */
  intercept: ((call: () => ApiReply, request: ApiRequest, id: number) => ApiReply) | null = null;

  constructor(seed = 11, { properties, bootstrapToken, host, ...options }: LiveOptions = {}) {
    this.host = host;
    const all = { ...OPEN, ...properties };
    this.cluster = new Cluster({ seed, ...options, properties: all });
    const env = bootstrapToken == null ? {} : { BOOTSTRAP_TOKEN: bootstrapToken };
    const token = parseVariable(env, "BOOTSTRAP_TOKEN");
    const access: Access = {
      hasAuthorizer: "authorizer.class.name" in all,
      isRequired: isAuthenticationRequired(all),
      bootstrapToken: token.value ?? null,
      bootstrapTokenProblem: token.problem,
      addressHeader: "CF-Connecting-IP",
    };
    const timers = new VirtualTimers(this.cluster.nowMs, (elapsedMs) =>
      this.cluster.run(elapsedMs),
    );
    const writeLine = (line: string): void => {
      this.lines.push(JSON.parse(line) as Record<string, unknown>);
    };
    this.#app = createApp(() => this, {
      waitUntil: () => {},
      timers,
      writeLine,
      accessOf: () => access,
    });
  }

  /**
   * Returns a gateway that requires authentication, with the access token of the cluster's creator.
   */
  static async secured(seed?: number, options: LiveOptions = {}): Promise<LiveGateway> {
    const properties = { ...REQUIRED, ...options.properties };
    const gateway = new LiveGateway(seed, {
      bootstrapToken: BOOTSTRAP_TOKEN,
      ...options,
      properties,
    });
    const { clusterId: cluster_id, controllers, metadataVersion } = gateway.cluster.document;
    const response = await gateway.raw("/kafka/v3/clusters", {
      method: "POST",
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${BOOTSTRAP_TOKEN}` },
      body: JSON.stringify({
        cluster_id,
        metadata_version: metadataVersion,
        features: options.features,
        controllers: controllers.map(({ id, host, port }) => ({ id, host, port })),
      }),
    });
    const { access_token } = (await response.json()) as { access_token?: string };
    if (access_token === undefined) throw new Error(`create: ${response.status}`);
    gateway.token = access_token;
    gateway.cluster.leader();
    return gateway;
  }

  /** Returns a gateway whose cluster is formatted and has a leader. */
  static formatted(seed?: number, options?: LiveOptions): LiveGateway {
    const gateway = new LiveGateway(seed, options);
    gateway.cluster.format();
    return gateway;
  }

  ids(): readonly number[] {
    return this.cluster.ids;
  }

  async call(id: number, request: ApiRequest): Promise<ApiReply> {
    this.requests.push(request);
    const call = (): ApiReply => {
      if (this.#dead.has(id)) throw new Error("Network connection lost.");
      const send = (sent: ApiRequest) => structuredClone(this.cluster.api(id, asReceived(sent)));
      if (isBatchedRead(request)) {
        const reply = send({ ...request, waits: false });
        if (!lacksOffset(reply, request)) return reply;
      }
      return send(request);
    };
    return this.intercept === null ? call() : this.intercept(call, request, id);
  }

  kill(id: number): void {
    this.#dead.add(id);
    this.cluster.kill(id);
  }

  /** Restarts a controller from its database. */
  revive(id: number): void {
    this.#dead.delete(id);
    this.cluster.start(id);
  }

  get clusterPath(): string {
    return `/kafka/v3/clusters/${this.cluster.document.clusterId}`;
  }

  /** Sends a request. Throws for an error response that the route does not declare. */
  async raw(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    if (this.token !== null && !headers.has("Authorization")) {
      headers.set("Authorization", `Bearer ${this.token}`);
    }
    const response = await this.#app.request(path, { ...init, headers });
    if (response.status < 400) return response;
    const id = response.headers.get("X-Request-Id");
    const line = this.lines.findLast(
      ({ event, requestId }) => event === "request" && requestId === id,
    );
    await requireDocumented(response, line?.method, line?.route);
    return response;
  }

  /** Sends a request to a path below the cluster, and parses a JSON response. */
  async ask(
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<Answer> {
    const init: RequestInit = { method, headers: { ...headers } };
    if (body !== undefined) {
      init.headers = { "Content-Type": "application/json", ...headers };
      init.body = JSON.stringify(body);
    }
    const response = await this.raw(`${this.clusterPath}${path}`, init);
    const isJson = response.headers.get("Content-Type")?.startsWith("application/json") ?? false;
    const json: unknown = isJson ? await response.json() : null;
    return { status: response.status, headers: response.headers, body: json };
  }

  /** Creates an access token and returns its text. Examples that name a token use the last one. */
  async makeToken(principal: string): Promise<string> {
    const { status, body } = await this.ask("POST", "/access-tokens", { principal });
    if (status !== 201) throw new Error(`access token: ${status} ${JSON.stringify(body)}`);
    this.tokenId = body.token_id;
    return body.access_token;
  }

  /** Uses Kafka's protocol, for the configs that HTTP refuses. Returns the offset of the change. */
  setBrokerConfig(brokerId: number, name: string, value: string): number {
    const { cluster } = this;
    const configs = [{ name, configOperation: 0, value }];
    const resources = [{ resourceType: 4, resourceName: String(brokerId), configs }];
    cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", { resources });
    return cluster.parts(cluster.leader()).metadata.view().offset;
  }

  get(path: string): Promise<Answer> {
    return this.ask("GET", path);
  }

  /** Registers and unfences brokers; returns their epochs. */
  async join(...brokerIds: number[]): Promise<number[]> {
    const epochs: number[] = [];
    for (const broker_id of brokerIds) {
      const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
      const { body } = await this.ask("POST", "/brokers", { broker_id, listeners });
      const { broker_epoch } = body;
      await this.ask("POST", `/brokers/${broker_id}/heartbeats`, {
        broker_epoch,
        current_metadata_offset: broker_epoch,
      });
      epochs.push(broker_epoch);
    }
    return epochs;
  }
}

/**
 * Passes a request through the codec between machines, so that all tests of the gateway check that
 * its schema accepts them.
 */
function asReceived(request: ApiRequest): ApiRequest {
  const bytes = encodeCall({ method: "api", request: withSecret(request) });
  return (decodeCall(bytes) as { request: ApiRequest }).request;
}
