// Keeps two instances of a Durable Object class from writing to the same storage.
//
// The platform guarantees that by itself, but Cloudflare's Vite plugin does not. After a reload, it
// constructs the class again inside the running object, while the old instance keeps its timers
// and sockets. Two controllers would then overwrite each other's log.

import { EXPECTED_RESTART } from "./lifecycle.ts";

/**
 * This mark is set on `ctx.id`, which lives exactly as long as the running object. A variable of
 * this module would be lost in a reload, and `ctx` itself is replaced by libraries such as Sentry.
 */
const HAS_INSTANCE = Symbol.for("quorate.has-instance");

/**
 * Call this first in the constructor. If the object already has an instance, this aborts the
 * object, which stops both instances. The next call starts it again with the new code.
 */
export function ensureSingleInstance(ctx: Pick<DurableObjectState, "id" | "abort">): void {
  const isSecond = Reflect.get(ctx.id, HAS_INSTANCE) === true;
  // Clearing the mark rules out a restart loop, even on a platform that keeps `ctx.id` across
  // restarts.
  Reflect.set(ctx.id, HAS_INSTANCE, !isSecond);
  if (isSecond) ctx.abort(`${EXPECTED_RESTART}: the code was reloaded`);
}
