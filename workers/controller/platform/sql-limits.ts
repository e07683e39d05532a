// The limits of SQLite in Durable Objects. workerd enforces those on statements and parameters, but
// Node's SQLite does not. With this check, a statement that would fail in production also fails in
// the simulator and in our tools.

import type { SqlValue } from "../../../src/base/sql.ts";

const MAX_PARAMS = 100;
const MAX_STATEMENT_CHARS = 99_000;
const MAX_VALUE_BYTES = 2_000_000;
/**
 * The size limit on Cloudflare's Paid plan. The Free plan has 1 GB, but no API reports the limit or
 * the plan. Local hosts have none.
 */
export const MAX_DATABASE_BYTES = 10_000_000_000;

/** Throws when a statement exceeds a limit of production. */
export function checkSqlLimits(statement: string, params: readonly SqlValue[]): void {
  if (statement.length > MAX_STATEMENT_CHARS) {
    throw new Error(`Cannot run statement: ${statement.length} characters long`);
  }
  if (params.length > MAX_PARAMS) {
    throw new Error(`Cannot run statement: ${params.length} parameters`);
  }
  for (const param of params) {
    const size = typeof param === "string" || param instanceof Uint8Array ? param.length : 0;
    if (size > MAX_VALUE_BYTES) throw new Error(`Cannot bind value: ${size} bytes`);
  }
}
