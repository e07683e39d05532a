/** Uses the inspector of a workerd process. */

import WebSocket from "ws";

/**
 * The format of the inspector and of DevTools (Profiler.Profile in the Chrome DevTools Protocol).
 */
export interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  /** Ids of nodes. */
  readonly samples?: readonly number[];
  /** Microseconds between each sample and the previous one. */
  readonly timeDeltas?: readonly number[];
}

export interface ProfileNode {
  readonly id: number;
  readonly callFrame: { readonly functionName: string; readonly url: string };
}

interface Answer {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

interface HeapUsage {
  readonly usedSize?: number;
  readonly embedderHeapUsedSize?: number;
  readonly backingStorageSize?: number;
}

const SAMPLING_INTERVAL_US = 200;

/** An inspector connection to one process, as Chrome DevTools uses it. */
export class Inspector {
  readonly #socket: WebSocket;
  #calls = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  /** Inspects the first Worker whose id begins with `idPrefix`. */
  static async open(port: number, idPrefix = ""): Promise<Inspector> {
    const listed = await fetch(`http://127.0.0.1:${port}/json`);
    const targets = (await listed.json()) as { id: string; webSocketDebuggerUrl: string }[];
    const target = targets.find(({ id }) => id.startsWith(idPrefix));
    if (target === undefined) throw new Error("The inspector has nothing to inspect");
    const socket = new WebSocket(target.webSocketDebuggerUrl);
    await new Promise((resolve, reject) => {
      socket.once("open", resolve);
      socket.once("error", reject);
    });
    return new Inspector(socket);
  }

  /** Live bytes of the heap, including external buffers, after a garbage collection. */
  async usedHeapBytes(): Promise<number> {
    // The inspector keeps the last thousand messages of the log, which a process without one does
    // not.
    await this.#call("Runtime.discardConsoleEntries");
    await this.#call("HeapProfiler.collectGarbage");
    return this.allocatedHeapBytes();
  }

  /** The same with the garbage. */
  async allocatedHeapBytes(): Promise<number> {
    const usage = (await this.#call("Runtime.getHeapUsage")) as HeapUsage;
    const { usedSize = 0, embedderHeapUsedSize = 0, backingStorageSize = 0 } = usage;
    return usedSize + embedderHeapUsedSize + backingStorageSize;
  }

  /** A CPU profile of the Worker's thread during `work`. */
  async cpuProfile(work: () => Promise<void>): Promise<CpuProfile> {
    await this.#call("Profiler.enable");
    await this.#call("Profiler.setSamplingInterval", { interval: SAMPLING_INTERVAL_US });
    await this.#call("Profiler.start");
    await work();
    const { profile } = (await this.#call("Profiler.stop")) as { profile: CpuProfile };
    return profile;
  }

  close(): void {
    this.#socket.close();
  }

  #call(method: string, params: object = {}): Promise<unknown> {
    this.#calls += 1;
    const id = this.#calls;
    return new Promise((resolve, reject) => {
      const onLost = (): void => reject(new Error(`The inspector has gone during ${method}`));
      const listen = (data: WebSocket.RawData): void => {
        const answer = JSON.parse(String(data)) as Answer;
        if (answer.id !== id) return;
        this.#socket.off("message", listen);
        this.#socket.off("close", onLost);
        if (answer.error === undefined) resolve(answer.result);
        else reject(new Error(`${method}: ${answer.error.message}`));
      };
      this.#socket.on("message", listen);
      this.#socket.once("close", onLost);
      this.#socket.send(JSON.stringify({ id, method, params }));
    });
  }
}
