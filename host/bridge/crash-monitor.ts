// Checks the listeners of the brokers behind a bridge, which a controller on Cloudflare cannot
// reach. The active controller requests the routine checks on the connection with the heartbeats of
// a broker. When that connection ends, the bridge continues by itself.

import { setTimeout as sleep } from "node:timers/promises";
import type { WebSocket } from "ws";
import { type ListenerRequest, SUSPICION_MS } from "../../src/state/brokers/listener-history.ts";
import { reportText } from "../../workers/controller/connections/websocket-connection.ts";
import { ListenerChecker } from "../network/listener-checker.ts";
import type { LocalConnection } from "./local-connection.ts";

const FIRST_PAUSE_MS = 20;
/** The proof is sent again after this time, for a controller that was restarting. */
const REPEAT_MS = 1000;

export class CrashMonitor {
  readonly #checker = new ListenerChecker();
  /** By broker id, the newest request. It ends the checks that an earlier connection has caused. */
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
   * Calls `onChecked` after the first check, whose proof can still use the WebSocket of the broker.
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
