// Keeps a self-hosted controller's HTTP listener running. The listener has its own thread. The
// quorum does not depend on that thread, so we keep restarting it however often it fails.

import { type ThreadData, ThreadedHttpFront } from "../network/front/threaded-http-front.ts";
import type { WriteLine } from "../output/write-event.ts";
import { Supervisor } from "../workerd/supervisor.ts";
import { addressText, type ControllerFile } from "./controller-file.ts";
import type { ControllerProcessOptions } from "./controller-process.ts";
import type { Certificates } from "./network.ts";

interface HttpServiceOptions
  extends Pick<ControllerProcessOptions, "nodeId" | "document" | "properties" | "sockets"> {
  readonly listener: ControllerFile["node"]["httpListener"] & Pick<ThreadData, "localToken">;
  readonly certificates: Certificates;
  readonly writeLine: WriteLine;
}

const FIRST_PAUSE_MS = 1000;
const GATEWAY = "gateway";

export class HttpService {
  readonly #listener: HttpServiceOptions["listener"];
  readonly #supervisor: Supervisor;
  readonly #front: ThreadedHttpFront;

  constructor(options: HttpServiceOptions) {
    const { listener, certificates, nodeId, document, properties, sockets, writeLine } = options;
    const supervisor = new Supervisor({
      firstPauseMs: FIRST_PAUSE_MS,
      neverGivesUp: true,
      print: writeLine,
    });
    const isReadReplica = document.isFollower === true;
    this.#listener = listener;
    this.#supervisor = supervisor;
    this.#front = new ThreadedHttpFront({
      ...listener,
      gateway: { controllerId: nodeId, isReadReplica, socketPath: sockets.calls, properties },
      monitored: [...certificates.values()],
      writeLine,
      onExit: (reason) => supervisor.onExit(GATEWAY, reason),
    });
  }

  /**
   * Returns the URL of the listener, which stays open until this process exits. Rejects if it
   * cannot be opened.
   */
  async listen(): Promise<string> {
    const { protocol, host } = this.#listener;
    await this.#front.restart();
    this.#supervisor.add(GATEWAY, this.#front);
    return `${protocol}://${addressText({ host: host || "0.0.0.0", port: this.#front.port })}`;
  }

  /** Restarts the gateway's thread although it has not exited, as after the clock is set back. */
  restartGateway(reason: string): void {
    this.#supervisor.restart(GATEWAY, reason);
  }
}
