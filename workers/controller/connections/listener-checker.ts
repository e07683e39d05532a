// Performs the effect `check-listeners`. A Worker cannot reach the listeners of a broker, so it
// asks the bridge of that broker, or a service of the local host.

import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { ListenerCheck } from "../../../src/state/brokers/listener-checks.ts";
import type {
  ListenerReport,
  ListenerRequest,
} from "../../../src/state/brokers/listener-history.ts";
import type { Env } from "../../bindings/env.ts";
import { listenerCheckerOf } from "../../bindings/host.ts";
import type { Connections } from "./connections.ts";

export class ListenerChecker {
  readonly #env: Env;
  readonly #connections: Connections;
  readonly #onEvent: (event: NodeEvent) => void;

  constructor(env: Env, connections: Connections, onEvent: (event: NodeEvent) => void) {
    this.#env = env;
    this.#connections = connections;
    this.#onEvent = onEvent;
  }

  /** Starts a check. A bridge reports on its connection. A check that fails causes no event. */
  check({ request, bridgeId }: ListenerCheck): void {
    if (bridgeId === null) void this.#askHost(request);
    else this.#connections.requestCheck(bridgeId, request);
  }

  async #askHost(request: ListenerRequest): Promise<void> {
    const report = await listenerCheckerOf(this.#env)
      ?.fetch("http://host/", { method: "POST", body: JSON.stringify(request) })
      .then((response) => response.json() as Promise<ListenerReport>)
      .catch(() => undefined);
    if (report !== undefined) this.#onEvent({ kind: "listeners-checked", report });
  }
}
