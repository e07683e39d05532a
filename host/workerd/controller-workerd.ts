// A workerd process with one controller. The host starts and stops that controller through `workers/host-entrypoint.ts`.

import { type ClientRequest, request } from "node:http";
import { text } from "node:stream/consumers";
import { RESIGN_PATH } from "../../workers/bindings/host-paths.ts";
import { Workerd, type WorkerdOptions } from "./workerd.ts";

interface ControllerWorkerdOptions
  extends Omit<WorkerdOptions, "name" | "controllerIds" | "onSigterm"> {
  readonly nodeId: number;
  /** The Unix sockets on which the process listens. The first one is that of `hostSocket`. */
  readonly socketPaths: readonly [string, ...string[]];
}

/** A controller reads little at its start, but its disk can be slow. */
const START_TIMEOUT_MS = 60_000;

export class ControllerWorkerd extends Workerd {
  readonly #socketPaths: ControllerWorkerdOptions["socketPaths"];
  /** It is opened at the start and completed later, because after SIGTERM only open connections work. */
  #resignRequest: ClientRequest | null = null;
  #resigned: Promise<unknown> = Promise.resolve();
  /** Why the controller has failed at the last start; null if it has opened its database. The next call tries again. */
  failure: string | null = null;

  constructor(options: ControllerWorkerdOptions) {
    const { nodeId } = options;
    const onSigterm = (): void => void this.resign();
    super({ ...options, name: `controller ${nodeId}`, controllerIds: [nodeId], onSigterm });
    this.#socketPaths = options.socketPaths;
  }

  /** Starts the process and its controller. Rejects if the process does not start. */
  override async restart(inspectorPort?: number): Promise<void> {
    await this.startProcess(inspectorPort);
    await this.startController();
  }

  /** The first step of `restart`. Resolves when the process listens. */
  async startProcess(inspectorPort?: number): Promise<void> {
    await super.restart(inspectorPort);
    const [socketPath] = this.#socketPaths;
    const open = request({ socketPath, path: RESIGN_PATH, method: "POST", agent: false });
    // An error means that the process has exited.
    open.on("response", (response) => response.resume()).on("error", () => undefined);
    open.flushHeaders();
    this.#resignRequest = open;
    this.#resigned = new Promise((resolve) => open.once("close", resolve));
  }

  /** The second step of `restart`: a Durable Object starts with its first call. Sets `failure`. */
  async startController(): Promise<void> {
    const [socketPath] = this.#socketPaths;
    this.failure = await new Promise((resolve) => {
      const fail = (error: Error): void => resolve(error.message);
      const signal = AbortSignal.timeout(START_TIMEOUT_MS);
      request({ socketPath, agent: false, signal }, (response) => {
        text(response).then((body) => resolve(response.statusCode === 204 ? null : body), fail);
      })
        .on("error", fail)
        .end();
    });
  }

  /** Resolves when another controller leads, when this one has given up waiting for that, or when the process has ended. */
  async resign(): Promise<void> {
    this.#resignRequest?.end();
    await this.#resigned;
  }

  override async kill(): Promise<void> {
    const resignRequest = this.#resignRequest;
    await super.kill();
    // A running process would log the aborted request as an error.
    resignRequest?.destroy();
  }
}
