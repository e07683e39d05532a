// Notices when a controller that ran with an authorizer starts without one, as after a deployment
// from a fresh clone. Every Kafka client may then change the metadata. We only warn, because an
// Apache controller would start too.

import type { ControllerContext } from "./platform/controller-context.ts";

const PROPERTY = "authorizer.class.name";
/** Present from a start with an authorizer until a start with the empty value. */
const KEY = "had-authorizer";
const WARNING = `This cluster ran with an authorizer, but its properties no longer mention ${PROPERTY}, so ACLs do not restrict Kafka clients. Set it again, or set it to the empty value if you meant to remove it. See docs/operating/access-control.md#restrict-kafka-clients.`;

/**
 * Remembers whether the properties of this start have an authorizer. If they omit an earlier one,
 * logs a warning and returns it.
 */
export function checkAuthorizer(
  { ctx, log }: ControllerContext,
  properties: Readonly<Record<string, string>>,
  hasAuthorizer: boolean,
): string[] {
  try {
    const { kv } = ctx.storage;
    const hadAuthorizer = kv.get(KEY) !== undefined;
    if (hadAuthorizer === hasAuthorizer) return [];
    if (hasAuthorizer) kv.put(KEY, true);
    else if (PROPERTY in properties) kv.delete(KEY);
    else {
      log("configuration-warning", { config: PROPERTY, reason: WARNING });
      return [WARNING];
    }
  } catch {
    // The database is damaged or full. The controller must still start, because it repairs that.
  }
  return [];
}
