// Serves the requests of the Worker that create and delete controllers (`workers/bindings/lifecycle.ts`), one at a time. The
// data folder lists a controller from before its first start until after its deletion, so a restart runs every voter.

import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { json, text } from "node:stream/consumers";
import {
  LIFECYCLE_PATH,
  type LifecycleReply,
  type LifecycleRequest,
} from "../../../workers/bindings/lifecycle.ts";
import { MAX_CONTROLLERS } from "../../../workers/bindings/placement.ts";
import { slotsOf, writeSlots } from "../../storage/data/controller-ids.ts";
import { withPrivateUmask } from "../../storage/secrets/private-files.ts";

/** The highest number of voters, and one that joins. */
export const SLOT_COUNT = MAX_CONTROLLERS + 1;
const SEND_TIMEOUT_MS = 5000;

/** What differs between one process and one for each controller. */
export interface ControllerRunner {
  /** Whether the ports of a slot without a controller can be used. */
  isFree(slot: number): Promise<boolean>;
  /** Lets a controller with this id run in the slot. */
  add(id: number, slot: number): Promise<void>;
  /** Ends a controller if it runs, and removes its files. */
  remove(id: number): Promise<void>;
  /** The socket of the `HostEntrypoint` that reaches a controller. */
  socketOf(id: number): string;
  /** Whether `remove` deletes all storage of a controller that does not respond. */
  readonly removesDatabase: boolean;
}

interface LifecycleServerOptions {
  readonly data: string;
  readonly kafkaPort: number;
  readonly runner: ControllerRunner;
  readonly print: (line: string) => void;
}

export class LifecycleServer {
  readonly #options: LifecycleServerOptions;
  readonly #server = createServer((incoming, response) => this.#enqueue(incoming, response));
  #queue: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: LifecycleServerOptions) {
    this.#options = options;
  }

  /** The folder of the socket must be private. */
  async listen(socketPath: string): Promise<void> {
    await once(
      withPrivateUmask(() => this.#server.listen(socketPath)),
      "listening",
    );
  }

  /** Resolves when the current request is complete. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#server.close().closeAllConnections();
    await this.#queue;
  }

  #enqueue(incoming: IncomingMessage, response: ServerResponse): void {
    const id = Number(incoming.url?.slice(LIFECYCLE_PATH.length));
    const respond = (reply: LifecycleReply): void => void response.end(JSON.stringify(reply));
    const serve = async (): Promise<void> => {
      if (this.#isClosed) return;
      const body = (await json(incoming)) as LifecycleRequest;
      if (body.kind === "create") respond(await this.#create(id, body));
      else await this.#delete(id, body, respond);
    };
    this.#queue = this.#queue.then(serve).catch((error: Error) => {
      this.#options.print(`Cannot create or delete controller ${id}: ${error.message}`);
      if (!response.writableEnded) response.writeHead(503).end(error.message);
    });
  }

  async #create(
    id: number,
    body: Extract<LifecycleRequest, { kind: "create" }>,
  ): Promise<LifecycleReply> {
    const { data, kafkaPort, runner } = this.#options;
    const slots = slotsOf(data);
    const slot = slots.get(id) ?? (await this.#freeSlot([...slots.values()]));
    if (slot === null) {
      const message = `No port from ${kafkaPort} to ${kafkaPort + SLOT_COUNT - 1} is free for another controller. Remove one that \`quorate voter list\` shows.`;
      return { kind: "refused", message };
    }
    if (!slots.has(id)) {
      await runner.remove(id);
      writeSlots(data, new Map([...slots, [id, slot]]));
      await runner.add(id, slot);
    }
    const { document } = body;
    const joining = document.joining && { ...document.joining, port: kafkaPort + slot };
    return this.#send(id, { ...body, document: { ...document, ...(joining && { joining }) } });
  }

  /** Responds before the controller ends, because its process may serve the request of the client. */
  async #delete(
    id: number,
    body: LifecycleRequest,
    respond: (reply: LifecycleReply) => void,
  ): Promise<void> {
    const { data, runner } = this.#options;
    const slots = new Map(slotsOf(data));
    if (slots.delete(id)) {
      const reply = await this.#send(id, body).catch((error: unknown) => {
        if (runner.removesDatabase) return null;
        throw error;
      });
      if (reply?.kind === "held") return respond(reply);
      if (reply === null) await runner.remove(id);
      writeSlots(data, slots);
      respond({ kind: "deleted", hadStorage: true });
    } else respond({ kind: "deleted", hadStorage: false });
    await runner.remove(id);
  }

  async #freeSlot(taken: readonly number[]): Promise<number | null> {
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      if (!taken.includes(slot) && (await this.#options.runner.isFree(slot))) return slot;
    }
    return null;
  }

  async #send(id: number, body: LifecycleRequest): Promise<LifecycleReply> {
    const socketPath = this.#options.runner.socketOf(id);
    const signal = AbortSignal.timeout(SEND_TIMEOUT_MS);
    const sent = request({
      socketPath,
      path: LIFECYCLE_PATH + id,
      method: "POST",
      agent: false,
      signal,
    });
    const [response] = (await once(sent.end(JSON.stringify(body)), "response")) as [
      IncomingMessage,
    ];
    // The timeout can also end the body.
    sent.on("error", () => undefined);
    const reply = await text(response);
    if (response.statusCode !== 200) throw new Error(reply);
    return JSON.parse(reply);
  }
}
