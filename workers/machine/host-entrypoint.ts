// What a local host asks of one of its processes. Only the host can reach this entry point, through
// a private socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import type { ControllerStatus } from "../../src/controller/call-data/controller-status.ts";
import type { ApiReply } from "../../src/controller/node/call-table.ts";
import type { ControllerStub } from "../bindings/controller-rpc.ts";
import { controllerStub } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { machineOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { CLOCK_PATH, clockSetBackMs } from "../bindings/system-clock.ts";
import { errorText } from "../controller/platform/log.ts";
import { RESIGN_PATH, STATUS_PATH } from "./host-paths.ts";

/**
 * Far more than the three round trips of a handover. Without a majority there is no successor to
 * wait for.
 */
const MAX_HANDOVER_MS = 3000;
const POLL_MS = 10;

export class HostEntrypoint extends WorkerEntrypoint<Env> {
  /**
   * Any other path starts the controller, and responds when what it has written at its start is on
   * disk.
   */
  override async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url);
    if (pathname === CLOCK_PATH) {
      this.#restartIfAborted();
      return Response.json(clockSetBackMs());
    }
    try {
      if (pathname === STATUS_PATH)
        return Response.json({ ...(await this.#status()), document: null });
      // The host completes the body when it stops.
      await request.text();
      await (pathname === RESIGN_PATH ? this.#handOver() : this.#status());
      return new Response(null, { status: 204 });
    } catch (error) {
      return new Response(errorText(error), { status: 503 });
    }
  }

  /**
   * An object that aborts before its first alarm starts again only with a call, and no voter calls
   * an observer or a clone.
   */
  #restartIfAborted(): void {
    if (!hostFaultsOf(machineOf(this.env).controllerId).isFailing) return;
    this.ctx.waitUntil(this.#status().catch(() => undefined));
  }

  /**
   * The successor may need the vote of this controller, so the process must run until there is one.
   */
  async #handOver(): Promise<void> {
    const { role, controllerId, voters } = await this.#status();
    if (role !== "leader" || voters.length < 2) return;
    await this.#own().resign();
    const endMs = Date.now() + MAX_HANDOVER_MS;
    while (Date.now() < endMs) {
      const { leaderId } = await this.#status();
      if (leaderId >= 0 && leaderId !== controllerId) return;
      await scheduler.wait(POLL_MS);
    }
  }

  async #status(): Promise<ControllerStatus> {
    const reply = await this.#own().api({ kind: "status" });
    return (reply as Extract<ApiReply, { kind: "status" }>).status;
  }

  #own(): ControllerStub {
    const stub = controllerStub(this.env, machineOf(this.env).controllerId);
    if (stub === null) throw new Error("Cannot reach controller: none runs in this process");
    return stub;
  }
}
