/**
 * A client's Kafka connection to one controller: typed calls over a byte stream whose parts may
 * arrive late or not at all. When the connection breaks, all pending calls fail.
 */

import type { Prng } from "../../../src/base/prng.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { FrameSplitter } from "../../../src/protocol/frame-splitter.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";

interface Waiting {
  readonly api: ApiName;
  readonly version: number;
  readonly correlationId: number;
  /** Gets the decoded body, or null when the connection broke. */
  readonly done: (body: unknown) => void;
}

const MAX_FRAME_BYTES = 64 * 1024 * 1024;

export class KafkaLink {
  readonly #world: World;
  readonly #clientId: number;
  readonly #connectionId: number;
  readonly controllerId: number;
  readonly #splitter = new FrameSplitter(MAX_FRAME_BYTES);
  readonly #waiting: Waiting[] = [];
  #instance: ControllerInstance | null = null;
  #correlationId = 0;
  /** Arrival time of the last bytes sent in each direction; later bytes never overtake them. */
  #upMs = 0;
  #downMs = 0;
  isBroken = false;
  /** The controller crashes right after its response. */
  crashesController = false;

  constructor(world: World, clientId: number, controllerId: number) {
    this.#world = world;
    this.#clientId = clientId;
    this.controllerId = controllerId;
    this.#connectionId = world.nextConnectionId();
    this.#atController(() => this.#open());
  }

  /** Sends a request. `done` is called once, with null when the outcome is unknown. */
  call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    done: (body: ResponseOf<N> | null) => void,
    version: number = APIS[api].request.maxVersion,
  ): void {
    if (this.isBroken) {
      done(null);
      return;
    }
    this.#correlationId += 1;
    const correlationId = this.#correlationId;
    this.#waiting.push({ api, version, correlationId, done: done as (body: unknown) => void });
    const clientId = `sim-${this.#clientId}`;
    const request = encodeRequest({ api, version, correlationId, clientId, body });
    const frame = new Uint8Array(4 + request.length);
    new DataView(frame.buffer).setInt32(0, request.length);
    frame.set(request, 4);
    if (this.#world.shouldInject("reset")) {
      this.close();
      return;
    }
    const isPipelined = this.#waiting.length > 1;
    const pieces = this.#pieces(frame);
    for (const [i, bytes] of pieces.entries()) {
      this.#atController(() => {
        // A busy controller reads a pipelined request later, and never if its client has left.
        const isAbandoned = isPipelined && this.isBroken;
        if (i === pieces.length - 1 && !isAbandoned) this.#arrives(api, body);
        this.#deliver({ kind: "bytes", connectionId: this.#connectionId, bytes });
      });
    }
  }

  /** Shows a heartbeat to the invariants. */
  #arrives<N extends ApiName>(api: N, body: RequestInit<N>): void {
    const instance = this.#instance;
    const isOpen = this.#world.links.has(this.#connectionId);
    if (api !== "brokerHeartbeat" || instance === null || instance.ended || !isOpen) return;
    const { brokerId, brokerEpoch } = body as RequestInit<"brokerHeartbeat">;
    this.#world.checker.heartbeatArrived({
      brokerId: brokerId ?? -1,
      brokerEpoch: brokerEpoch ?? -1n,
      controllerId: this.controllerId,
      instance: instance.number,
      clockMs: instance.clockMs,
    });
  }

  /** Sends an invalid frame; the controller will close the connection. */
  sendGarbage(prng: Prng): void {
    const bytes = new Uint8Array(4 + 8 + prng.below(40)).map(() => prng.below(256));
    new DataView(bytes.buffer).setInt32(0, bytes.length - 4);
    this.sendBytes(bytes);
  }

  /** Sends bytes that need not be a frame. */
  sendBytes(bytes: Uint8Array): void {
    const connectionId = this.#connectionId;
    this.#atController(() => this.#deliver({ kind: "bytes", connectionId, bytes }));
  }

  /** Closes the connection from the client's side. */
  close(): void {
    if (this.isBroken) return;
    this.#atController(() =>
      this.#deliver({ kind: "disconnected", connectionId: this.#connectionId }),
    );
    this.#break();
  }

  /** Bytes that the controller writes. */
  received(bytes: Uint8Array): void {
    for (const piece of this.#pieces(bytes)) {
      const world = this.#world;
      const delayMs = world.network.delayMs(this.controllerId, this.#clientId);
      this.#downMs = Math.max(this.#downMs, world.scheduler.nowMs + delayMs);
      world.scheduler.at(this.#downMs, () => this.#take(piece));
    }
  }

  /** The controller closed the connection, or crashed. */
  closed(): void {
    const delayMs = this.#world.network.delayMs(this.controllerId, this.#clientId);
    this.#downMs = Math.max(this.#downMs, this.#world.scheduler.nowMs + delayMs);
    this.#world.scheduler.at(this.#downMs, () => this.#break());
  }

  #open(): void {
    if (this.isBroken) return;
    const instance = this.#world.parking.wake(this.#world.host(this.controllerId), "a connection");
    if (instance === null) {
      this.closed();
      return;
    }
    this.#instance = instance;
    this.#world.links.set(this.#connectionId, this);
    instance.onEnd.set(this, () => this.closed());
    instance.host.deliver(instance, { kind: "connected", connectionId: this.#connectionId });
  }

  #deliver(event: Parameters<ControllerInstance["host"]["deliver"]>[1]): void {
    const instance = this.#instance;
    if (instance === null || instance.ended) return;
    if (event.kind === "disconnected") {
      if (!this.#world.links.delete(this.#connectionId)) return;
      instance.onEnd.delete(this);
    }
    // Bytes that arrive after the controller closed the connection are dropped.
    if (event.kind === "bytes" && !this.#world.links.has(this.#connectionId)) return;
    instance.host.deliver(instance, event);
  }

  #atController(run: () => void): void {
    const world = this.#world;
    const delayMs = world.network.delayMs(this.#clientId, this.controllerId);
    this.#upMs = Math.max(this.#upMs, world.scheduler.nowMs + delayMs);
    world.scheduler.at(this.#upMs, run);
  }

  #take(bytes: Uint8Array): void {
    if (this.isBroken) return;
    this.#world.trace.mix(this.#clientId, bytes.length);
    for (const frame of this.#splitter.push(bytes)) {
      const waiting = this.#waiting.shift();
      if (waiting === undefined) {
        this.#world.stop(
          "one-response-per-request",
          `controller ${this.controllerId} sends a response without a request`,
        );
      }
      const answer = decodeResponse(waiting.api, waiting.version, frame);
      if (answer.correlationId !== waiting.correlationId) {
        const { api, correlationId } = waiting;
        const fact = `${api} ${correlationId} gets the response of ${answer.correlationId}`;
        this.#world.stop("one-response-per-request", fact);
      }
      waiting.done(answer.body);
      if (this.isBroken) return;
    }
  }

  #break(): void {
    if (this.isBroken) return;
    this.isBroken = true;
    for (const { done } of this.#waiting.splice(0)) done(null);
  }

  #pieces(bytes: Uint8Array): Uint8Array[] {
    if (bytes.length < 2 || !this.#world.shouldInject("splitBytes")) return [bytes];
    const middle = 1 + this.#world.network.below(bytes.length - 1);
    return [bytes.subarray(0, middle), bytes.subarray(middle)];
  }
}
