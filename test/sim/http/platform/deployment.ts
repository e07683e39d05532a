/** The Worker as Cloudflare runs it for one cluster: four gateways and three controllers. */

import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { clusterEnv } from "../../../../workers/bindings/cluster-env.ts";
import type { ClusterRecord } from "../../../../workers/bindings/cluster-record.ts";
import type { ControllerRpc, GatewayReply } from "../../../../workers/bindings/controller-rpc.ts";
import { controllerIdOfName } from "../../../../workers/bindings/controller-stub.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { createFetchHandler } from "../../../../workers/gateway/entry/serve.ts";
import { type Clock, Program } from "./clock.ts";
import type { Network } from "./network.ts";
import { ObjectHost } from "./object-host.ts";

const RECORD: ClusterRecord = {
  name: "default",
  key: "simulated",
  version: 1,
  state: "active",
  isUnformatted: true,
  controllerIds: [1, 2, 3],
  regions: [],
  jurisdiction: null,
  properties: {},
  addedIds: [],
  joining: [],
  voters: [],
  createdMs: 0,
  dueMs: null,
};

/** One isolate, which has found the cluster in the registry already. */
export class Gateway extends Program {
  #serve: ReturnType<typeof createFetchHandler> | null = null;
  readonly #env: Env;
  readonly #clock: Clock;

  constructor(index: number, env: Env, clock: Clock) {
    super(`gateway ${index}`);
    this.#env = clusterEnv(env, RECORD);
    this.#clock = clock;
  }

  async fetch(request: Request): Promise<Response> {
    const { waitUntil } = this.#clock;
    this.#serve ??= createFetchHandler(() => null, { hasRegistry: false, waitUntil });
    return this.#serve(request, this.#env, {} as ExecutionContext);
  }

  override exit(): void {
    this.#serve = null;
    super.exit();
  }
}

interface DeploymentOptions {
  readonly network: Network;
  readonly properties: Readonly<Record<string, string>>;
  readonly regions: readonly string[];
  /** Adds a line of the current program to the timeline. */
  log(text: string): void;
}

export class Deployment {
  readonly gateways: readonly Gateway[];
  readonly controllers: readonly ObjectHost[];
  /** The calls that gateways have sent to controllers. */
  gatewayCalls = 0;
  readonly #options: DeploymentOptions;

  constructor(options: DeploymentOptions) {
    this.#options = options;
    const getByName = (name: string) => this.stubOf(controllerIdOfName(name));
    const env = { CONTROLLER: { getByName }, CONTROLLER_PROPERTIES: options.properties } as Env;
    this.gateways = [1, 2, 3, 4].map((index) => new Gateway(index, env, options.network.clock));
    const record = { ...RECORD, regions: options.regions };
    this.controllers = RECORD.controllerIds.map((id) => new ObjectHost(id, env, record));
  }

  stubOf(id: number): ControllerRpc {
    const { network, log } = this.#options;
    const to = this.controllers[id - 1]!;
    const call = (requests: readonly ApiRequest[], run: () => Promise<readonly GatewayReply[]>) => {
      const name = requests.map((one) => (one.kind === "write" ? one.api : one.kind)).join();
      if (network.clock.current instanceof Gateway) this.gatewayCalls += 1;
      const source = `${network.clock.current.name} at ${network.clock.elapsedMs}`;
      return network.exchange(
        { to, name, isRepeatable: !requests.some(isOnlyAttempt) },
        async () => {
          const replies = structuredClone(await run());
          const kinds = replies.map(({ kind }) => kind).join();
          if (name !== "status" && kinds !== "not-controller")
            log(`${name} of ${source}: ${kinds}`);
          return replies;
        },
      );
    };
    return {
      api: async (request) =>
        (await call([request], async () => [await to.object().api(structuredClone(request))]))[0]!,
      reads: (requests) => call(requests, () => to.object().reads(structuredClone(requests))),
      fetch: (request) =>
        network.exchange({ to, name: "upgrade", isRepeatable: false }, async () =>
          to.object().fetch(request),
        ),
    };
  }
}

function isOnlyAttempt(request: ApiRequest): boolean {
  return "idempotency" in request && request.idempotency?.isOnlyAttempt === true;
}
