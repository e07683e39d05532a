/** What the users, the faults and the checks of one run share. */

import { abortable } from "../../../client/http/abort-timer.ts";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { Prng } from "../../../src/base/prng.ts";
import { pick } from "../pick.ts";
import type { Failure } from "../simulate.ts";
import { Coverage } from "../tool/coverage.ts";
import { Trace } from "../world/trace.ts";
import type { CheckName } from "./checks/names.ts";
import { CommittedLog } from "./committed-log.ts";
import type { HttpPlan } from "./plan.ts";
import { Clock, Invocation, Program } from "./platform/clock.ts";
import { Deployment, type Gateway } from "./platform/deployment.ts";
import { Network } from "./platform/network.ts";

/** A request with its response, when that reaches a client that still waits for it. */
export interface Answered {
  /** The method, and the path below the cluster. */
  readonly name: string;
  readonly body: string;
  readonly status: number;
  readonly text: string;
}

interface ClientOptions extends Pick<QuorateClientOptions, "token" | "maxTries" | "timeoutMs"> {
  /** A header that does not reach the gateway. */
  readonly without?: "Idempotency-Key" | "Upgrade" | undefined;
  /** Uses the first gateway, which no other client reaches. */
  readonly isAlone?: boolean;
}

const SAFE_TO_REPEAT = /^GET |heartbeats$|crash-reports$|isr-changes$|directory-assignments$/;
const NOISE = /\n|"(kind|cluster_id|position|description)":"[^"]*",?|"metadata":\{[^}]*\},?/g;

export class HttpWorld {
  readonly plan: HttpPlan;
  readonly prng: Prng;
  readonly clock = new Clock();
  readonly coverage = new Coverage();
  readonly committed = new CommittedLog();
  readonly trace: Trace;
  readonly network: Network;
  readonly deployment: Deployment;
  readonly responseListeners: ((answered: Answered) => void)[] = [];
  /** The programs of `start`. */
  readonly users: Program[] = [];
  readonly requests = { sent: 0, answered: 0 };
  /** True while users with a valid token begin nothing, so that the cluster can park. */
  isLull = false;
  /** The handovers to a preferred voter that leaders have begun. */
  handovers = 0;
  failure: Failure | null = null;

  constructor(plan: HttpPlan, keepLines: boolean) {
    this.plan = plan;
    this.prng = Prng.fromNumber(plan.seed + 2 ** 48);
    this.trace = new Trace({ now: () => this.clock.elapsedMs, keepLines });
    this.network = new Network(this.clock, this.prng, this.coverage, plan.hopMs);
    const log = (text: string) => this.log(text);
    const { properties, regions = [] } = plan;
    this.deployment = new Deployment({ network: this.network, properties, regions, log });
  }

  /** Adds a line of the current program to the timeline and to the hash of the run. */
  log(text: string): void {
    if (text.includes('"event":"leader-returning"')) this.handovers += 1;
    this.trace.mix(this.clock.elapsedMs, this.clock.steps);
    this.trace.mixBytes(Buffer.from(text));
    this.trace.log(this.clock.current.name, () => text.replaceAll(NOISE, "").slice(0, 500));
  }

  /**
   * Ends the run after the current step. It does not throw, because the product would catch that.
   */
  fail(invariant: CheckName, fact: string): void {
    this.failure ??= { invariant, fact, atMs: this.clock.elapsedMs, atEvent: this.clock.steps };
    this.trace.log("broken", () => `${invariant}: ${fact}`);
  }

  start(name: string, main: () => Promise<void>): void {
    const program = new Program(name);
    this.users.push(program);
    this.clock.after(program, 0, main);
  }

  async step(): Promise<void> {
    await this.clock.step();
    for (const host of this.deployment.controllers) {
      if (host.hasWritten) this.committed.readDisk(host);
      host.hasWritten = false;
    }
  }

  /** A client whose requests each reach any of the shared gateways. */
  client({ without, isAlone, ...options }: ClientOptions): QuorateClient {
    const [first, ...shared] = this.deployment.gateways;
    const fetch = (url: string, init: RequestInit) => {
      const headers = new Headers(init.headers);
      if (without !== undefined) headers.delete(without);
      return this.#fetch(isAlone ? first! : pick(this.prng, shared), url, { ...init, headers });
    };
    return new QuorateClient({ url: "https://quorate.test", fetch, ...options });
  }

  async #fetch(to: Gateway, url: string, init: RequestInit & { headers: Headers }) {
    const { method = "GET", signal, headers } = init;
    const body = String(init.body ?? "");
    const name = `${method} ${url.replace(/^.*\.test(\/kafka\/v3\/clusters\/[^/]+)?|\?.*/g, "")}`;
    const from = this.clock.current;
    const source = `${from.name} at ${this.clock.elapsedMs}`;
    const isRepeatable = SAFE_TO_REPEAT.test(name) || headers.has("Idempotency-Key");
    this.requests.sent += 1;
    const exchange = this.network.exchange({ to, name, isRepeatable }, async () => {
      const onResponse = this.#cancelOnDisconnect(from, signal!);
      const response = await to.fetch(new Request(url, { method, headers, body: body || null }));
      const text = await response.text();
      onResponse();
      this.log(`${name} of ${source} ${body} -> ${response.status} ${text}`);
      if (response.status === 500) this.fail("no-unexpected-exception", `${name} returns 500`);
      return { response, text };
    });
    const { response, text } = await abortable(exchange, signal!);
    this.requests.answered += 1;
    for (const listener of this.responseListeners)
      listener({ name, body, status: response.status, text });
    return new Response(text || null, response);
  }

  /**
   * Cancels the request that begins in this step if its client gives up or exits before the
   * returned function is called. A request that arrives even later comes from a proxy, and runs to
   * its end.
   */
  #cancelOnDisconnect(client: Program, signal: AbortSignal): () => void {
    if (!this.plan.cancelsRequests) return () => {};
    const invocation = new Invocation();
    this.clock.invocation = invocation;
    const stopListening = () => {
      signal.removeEventListener("abort", disconnect);
      client.exitListeners.delete(disconnect);
    };
    const disconnect = () => {
      stopListening();
      invocation.isDisconnected = true;
      this.coverage.count("request cancelled");
    };
    if (!signal.aborted) {
      signal.addEventListener("abort", disconnect);
      client.exitListeners.add(disconnect);
    }
    return stopListening;
  }
}
