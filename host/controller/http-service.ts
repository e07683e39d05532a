// The HTTP listener of `quorate controller`: the thread of its front, and the process of its gateway. The quorum depends on
// neither, so both are restarted however often they fail.

import { type ThreadData, ThreadedHttpFront } from "../network/front/threaded-http-front.ts";
import type { WriteLine } from "../output/write-event.ts";
import { Supervisor } from "../workerd/supervisor.ts";
import { addressText, type ControllerFile } from "./controller-file.ts";
import type { ControllerProcessOptions } from "./controller-process.ts";
import { GatewayProcess } from "./gateway-process.ts";
import type { Certificates } from "./network.ts";

interface HttpServiceOptions extends Omit<ControllerProcessOptions, "recoveries"> {
  readonly listener: ControllerFile["node"]["httpListener"] & Pick<ThreadData, "localToken">;
  readonly certificates: Certificates;
  readonly writeLine: WriteLine;
}

const FIRST_PAUSE_MS = 1000;
const GATEWAY = "gateway";
const FRONT = "HTTP front";

export class HttpService {
  readonly #options: HttpServiceOptions;
  readonly #supervisor: Supervisor;
  readonly #front: ThreadedHttpFront;
  readonly #gateway: GatewayProcess;

  constructor(options: HttpServiceOptions) {
    const { listener, certificates, properties, sockets, writeLine } = options;
    const supervisor = new Supervisor({
      firstPauseMs: FIRST_PAUSE_MS,
      neverGivesUp: true,
      print: writeLine,
    });
    this.#options = options;
    this.#supervisor = supervisor;
    this.#front = new ThreadedHttpFront({
      ...listener,
      socketPath: sockets.http,
      properties,
      monitored: [...certificates.values()],
      writeLine,
      onExit: (reason) => supervisor.onExit(FRONT, reason),
    });
    this.#gateway = new GatewayProcess({
      ...options,
      onLine: writeLine,
      onExit: (reason) => supervisor.onExit(GATEWAY, reason),
    });
  }

  /** Returns the URL of the listener, which stays open until this process exits. Rejects if it cannot be opened. */
  async listen(): Promise<string> {
    const { protocol, host } = this.#options.listener;
    await this.#front.restart();
    this.#supervisor.add(FRONT, this.#front);
    return `${protocol}://${addressText({ host: host || "0.0.0.0", port: this.#front.port })}`;
  }

  /** Resolves when the gateway listens, or has failed for the first time. Until it listens, the front responds with 503. */
  async startGateway(): Promise<void> {
    await this.#gateway.restart().catch((error: Error) => this.#options.writeLine(error.message));
    this.#supervisor.add(GATEWAY, this.#gateway);
  }

  /** Restarts the gateway, which runs but cannot continue. */
  restartGateway(reason: string): void {
    this.#supervisor.restart(GATEWAY, reason);
  }

  async stop(): Promise<void> {
    this.#supervisor.close();
    await this.#gateway.kill();
  }
}
