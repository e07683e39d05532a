// The entry point through which `quorate controller` manages its workerd process. It starts the
// controller, reads its status, checks the clock, and asks for a handover before a shutdown. Only
// the host can reach it, through a private socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import type { ControllerStatus } from "../../src/controller/call-data/controller-status.ts";
import type { ApiReply } from "../../src/controller/node/call-table.ts";
import type { ControllerStub } from "../bindings/controller-rpc.ts";
import { controllerStub } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { machineOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { errorText } from "../bindings/log.ts";
import { CLOCK_PATH, clockSetBackMs } from "../bindings/system-clock.ts";
import { RESIGN_PATH, STATUS_PATH } from "./host-paths.ts";

/**
 * Far more than the three round trips of a handover. Without a majority there is no successor to
 * wait for.
 */
const MAX_HANDOVER_MS = 3000;
const POLL_MS = 10;

export class HostEntrypoint extends WorkerEntrypoint<Env> {
  /**
   * Serves `CLOCK_PATH`, `STATUS_PATH` and `RESIGN_PATH`. Any other path starts the controller, and
   * responds once its initial writes are on disk.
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
      // The host can open a request in advance, and finishes the body only when it shuts down.
      await request.text();
      await (pathname === RESIGN_PATH ? this.#handOver() : this.#status());
      return new Response(null, { status: 204 });
    } catch (error) {
      return new Response(errorText(error), { status: 503 });
    }
  }

  /**
   * Uses the host's regular clock check to restart an aborted controller. An object that aborts
   * before it has set an alarm restarts only when it is called, and the voters never call an
   * observer or a clone.
   */
  #restartIfAborted(): void {
    if (!hostFaultsOf(machineOf(this.env).controllerId).isFailing) return;
    this.ctx.waitUntil(this.#status().catch(() => undefined));
  }

  /**
   * Resigns, and waits for a new leader. The process must keep running until then, because the
   * successor may need this controller's vote.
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
