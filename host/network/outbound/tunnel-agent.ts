// Opens one connection through a proxy, with Node's own support for proxies.
//
// Never give Node's HTTP client a connected socket whose TLS handshake is still under way, as
// packages for proxies do. Node 26 resets a socket that has unread bytes when a request gets it,
// and a fast server's half of the handshake counts. Node's own tunnel completes it first.

import { Agent, type RequestOptions } from "node:https";
import { setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import type { Duplex } from "node:stream";
import { SLOW_LINK } from "../slow-link.ts";

export class TunnelAgent extends Agent {
  readonly #signal: AbortSignal | null | undefined;

  /** `signal` ends the wait for the tunnel. */
  constructor(proxy: URL, signal: AbortSignal | null | undefined) {
    super({ proxyEnv: { HTTPS_PROXY: proxy.href } });
    this.#signal = signal;
    // Node takes no options for its connection to the proxy.
    setDefaultAutoSelectFamilyAttemptTimeout(SLOW_LINK.autoSelectFamilyAttemptTimeout);
  }

  override createConnection(
    options: RequestOptions,
    done?: (error: Error | null, socket: Duplex) => void,
  ): Duplex | null | undefined {
    const finish = (error: (Error & { statusCode?: number }) | null, tunnel?: Duplex): void => {
      this.#signal?.removeEventListener("abort", abort);
      if (error !== null) toProxy?.destroy();
      // Node's own message for a refusal can contain the proxy's password.
      const refusal = error?.statusCode !== undefined && `no tunnel: status ${error.statusCode}`;
      done?.(error && (refusal ? new Error(refusal) : error), tunnel as Duplex);
    };
    // A request has no socket until the proxy has answered, so its own abort would close nothing.
    const abort = (): void => finish(new Error("the connection was abandoned"));
    this.#signal?.addEventListener("abort", abort);
    const toProxy = super.createConnection(options, finish);
    return toProxy;
  }
}
