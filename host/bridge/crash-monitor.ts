// Detects that a broker behind the bridge has crashed, so that it can be fenced before its session
// expires. A controller on Cloudflare cannot reach the broker's listeners, so it asks the bridge to
// check them. Its requests arrive on the WebSocket that carries the broker's heartbeats.
//
// When that connection closes, the bridge keeps checking by itself for a while. If the listeners
// now refuse connections, it sends that proof to every voter
// (docs/internals/fencing.md#how-a-broker-fails).

import { setTimeout as sleep } from "node:timers/promises";
import type { WebSocket } from "ws";
import { type ListenerRequest, SUSPICION_MS } from "../../src/state/brokers/listener-history.ts";
import { reportText } from "../../workers/controller/connections/websocket-connection.ts";
import { ListenerChecker } from "../network/listener-checker.ts";
import type { LocalConnection } from "./local-connection.ts";

const FIRST_PAUSE_MS = 20;
/** A proof is sent once more after this time, in case a controller was restarting. */
const REPEAT_MS = 1000;

export class CrashMonitor {
  readonly #checker = new ListenerChecker();
  /**
   * The newest request for each broker ID. A new request cancels `#suspect` for the older request.
   */
  readonly #requests = new Map<number, ListenerRequest>();
  readonly #tellVoters: (text: string) => void;

  /**
   * `tellVoters` sends a text to every voter, because the active controller may have failed
   * together with the broker.
   */
  constructor(tellVoters: (text: string) => void) {
    this.#tellVoters = tellVoters;
  }

  /** Answers a `ListenerRequest` in JSON, and monitors the connection on which it has arrived. */
  async monitor(json: string, local: LocalConnection, remote: WebSocket): Promise<void> {
    try {
      const request = JSON.parse(json) as ListenerRequest;
      this.#requests.set(request.brokerId, request);
      local.onEnd = () =>
        new Promise((done) => void this.#suspect(request, remote, done).catch(done));
      remote.send(reportText(await this.#checker.check(request)));
    } catch {
      // Without an answer, the controller relies on the session of the broker.
    }
  }

  close(): void {
    this.#requests.clear();
  }

  /**
   * Checks a broker's listeners at growing intervals after its connection has closed. `remote` is
   * kept open until the first call of `onChecked`, so that it can carry the first check's report.
   */
  async #suspect(
    request: ListenerRequest,
    remote: WebSocket,
    onChecked: () => void,
  ): Promise<void> {
    const isCurrent = (): boolean => this.#requests.get(request.brokerId) === request;
    for (let pauseMs = FIRST_PAUSE_MS; pauseMs < SUSPICION_MS && isCurrent(); pauseMs *= 2) {
      const report = await this.#checker.check({ ...request, isSuspected: true });
      if (report.state === "closed") {
        remote.send(reportText(report));
        onChecked();
        if (isCurrent()) this.#tellVoters(reportText(report));
        await sleep(REPEAT_MS, null, { ref: false });
        if (isCurrent()) this.#tellVoters(reportText(report));
        return;
      }
      onChecked();
      await sleep(pauseMs, null, { ref: false });
    }
    onChecked();
  }
}
