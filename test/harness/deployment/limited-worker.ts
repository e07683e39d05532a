/**
 * The Worker with a size limit on the databases of its controllers, which they do not know. It
 * needs the flag `experimental`.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, { ControllerObject as Controller, RegistryObject } from "../../../workers/index.ts";

export { RegistryObject };
export default worker;

export class ControllerObject extends Controller {
  constructor(ctx: DurableObjectState, env: Env & { readonly MAX_PAGES: number }) {
    super(ctx, env);
    const sql = ctx.storage.sql as SqlStorage & { setMaxPageCountForTest(count: number): void };
    sql.setMaxPageCountForTest(env.MAX_PAGES);
  }
}
