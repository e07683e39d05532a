/**
 * What the Worker imports from "cloudflare:workers". `tool/build.ts` resolves that name to this.
 */

export class DurableObject {
  readonly ctx: unknown;
  readonly env: unknown;

  constructor(ctx: unknown, env: unknown) {
    this.ctx = ctx;
    this.env = env;
  }
}
