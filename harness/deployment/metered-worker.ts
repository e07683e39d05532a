/** The Worker, with counters around its Durable Objects. Under Miniflare they share the isolate of the gateway. */

import type { Env } from "../../workers/bindings/env.ts";
import worker, {
  ControllerObject as RealControllerObject,
  RegistryObject,
} from "../../workers/index.ts";
import { ABORT_PATH, NO_USAGE, USAGE_PATH, type Usage } from "./usage.ts";

export { RegistryObject };

let usage: Usage = { ...NO_USAGE };
/** A cursor knows its rows only after they are read, so it is counted at the next statement. */
let cursor: { readonly rowsRead: number; readonly rowsWritten: number } | null = null;
let isStorageMetered = false;
const objectNames = new Set<string>();

/** Calls `count` after each call of these methods, on all instances. */
function meter<T extends object>(
  prototype: T,
  names: readonly (keyof T)[],
  count: (result: never, instance: T) => void,
): void {
  for (const name of names) {
    const original = prototype[name] as (...args: unknown[]) => never;
    prototype[name] = function (this: T, ...args: unknown[]) {
      const result = original.apply(this, args);
      count(result, this);
      return result;
    } as T[keyof T];
  }
}

function counterOf(name: keyof Usage): () => void {
  return () => {
    usage[name] += 1;
  };
}

function countCursor(next: typeof cursor): void {
  usage.rowsRead += cursor?.rowsRead ?? 0;
  usage.rowsWritten += cursor?.rowsWritten ?? 0;
  cursor = next;
}

function meterStorage(storage: DurableObjectStorage): void {
  const prototypeOf = <T>(instance: T): T => Object.getPrototypeOf(instance);
  meter(prototypeOf(storage.sql), ["exec"], countCursor);
  meter(prototypeOf(storage.kv), ["get"], counterOf("rowsRead"));
  meter(prototypeOf(storage.kv), ["put", "delete"], counterOf("rowsWritten"));
  meter(prototypeOf(storage), ["setAlarm", "deleteAlarm"], counterOf("rowsWritten"));
}

const { prototype } = RealControllerObject;
meter(prototype, ["api", "reads", "fetch", "lifecycle", "addedIds"], counterOf("calls"));
meter(prototype, ["alarm"], counterOf("alarms"));
meter(WebSocket.prototype, ["accept"], (_, socket) =>
  socket.addEventListener("message", counterOf("messages")),
);

export class ControllerObject extends RealControllerObject {
  constructor(ctx: DurableObjectState, env: Env) {
    if (!isStorageMetered) meterStorage(ctx.storage);
    isStorageMetered = true;
    usage.starts += 1;
    objectNames.add(ctx.id.name ?? "");
    super(ctx, env);
  }

  abort(): void {
    this.ctx.abort("restarted by a test");
  }
}

async function abortObject(env: Env, controllerId: string | null): Promise<Response> {
  const name = [...objectNames].findLast((each) => each.endsWith(`controller-${controllerId}`));
  if (name === undefined) return new Response(null, { status: 404 });
  const objects = env.CONTROLLER as unknown as DurableObjectNamespace<ControllerObject>;
  // The call fails with the object.
  await objects
    .getByName(name)
    .abort()
    .catch(() => undefined);
  return new Response(null, { status: 204 });
}

export default {
  scheduled: worker.scheduled,
  fetch(request, env, ctx) {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === ABORT_PATH) return abortObject(env, searchParams.get("id"));
    if (pathname !== USAGE_PATH) return worker.fetch(request, env, ctx);
    countCursor(null);
    const response = Response.json(usage);
    usage = { ...NO_USAGE };
    return response;
  },
} satisfies ExportedHandler<Env>;
