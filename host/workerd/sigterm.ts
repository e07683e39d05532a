// Kills a workerd process that has received SIGTERM. On that signal, workerd stops listening and
// waits for its connections to close. Brokers and other controllers never close theirs, so it would
// hang forever. We detect this state when its HTTP socket starts to refuse connections.

import type { ChildProcess } from "node:child_process";
import { connect, type Socket } from "node:net";
import { LOOPBACK } from "../ports.ts";

const RECONNECT_MS = 50;
/** The time in which a process that has received SIGTERM can finish requests. */
const MAX_EXIT_MS = 500;

/** Where a process serves HTTP: a port on loopback, or the path of a Unix socket. */
export type HttpSocket = number | string;

interface ExitHandlers {
  readonly httpSocket: HttpSocket;
  /** Called when the process has received SIGTERM. It is killed shortly after. */
  readonly onSigterm?: (() => void) | undefined;
  readonly onExit: (reason: string) => void;
}

/**
 * Reports workerd's exit, and kills it shortly after a SIGTERM. Returns a function to stop
 * monitoring.
 */
export function monitorExit(child: ChildProcess, handlers: ExitHandlers): () => void {
  let isEnding = false;
  let isClosed = false;
  const monitor = new SigtermMonitor(handlers.httpSocket, () => {
    handlers.onSigterm?.();
    const end = (): void => {
      isEnding = child.kill("SIGKILL");
    };
    setTimeout(end, MAX_EXIT_MS).unref();
  });
  const close = (): void => {
    isClosed = true;
    monitor.close();
  };
  const onExit = (): void => {
    if (isClosed) return;
    close();
    const reason = child.signalCode ?? `exit code ${child.exitCode}`;
    handlers.onExit(isEnding ? "SIGTERM" : reason);
  };
  if (hasExited(child)) onExit();
  else child.once("exit", onExit);
  return close;
}

export function hasExited({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** Calls back after SIGTERM, when workerd has closed its ports and idle connections. */
class SigtermMonitor {
  readonly #httpSocket: HttpSocket;
  readonly #onSigterm: () => void;
  #socket: Socket | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `onSigterm` is also called when the process has exited for another reason. */
  constructor(httpSocket: HttpSocket, onSigterm: () => void) {
    this.#httpSocket = httpSocket;
    this.#onSigterm = onSigterm;
    this.#connect();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  /**
   * Holds an idle connection, which workerd closes on SIGTERM. It also closes idle connections
   * after a while, so we reconnect to see whether the socket is still listening.
   */
  #connect(): void {
    let isRefused = false;
    const address = this.#httpSocket;
    this.#socket = typeof address === "string" ? connect(address) : connect(address, LOOPBACK);
    this.#socket.on("error", (error: NodeJS.ErrnoException) => {
      isRefused = error.code === "ECONNREFUSED";
    });
    this.#socket.resume();
    this.#socket.once("close", () => {
      if (this.#isClosed) return;
      if (isRefused) this.#onSigterm();
      else this.#timer = setTimeout(() => this.#connect(), RECONNECT_MS);
    });
  }
}
