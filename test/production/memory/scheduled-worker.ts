/**
 * The Worker with a path that fires its Cron Trigger. workerd has neither a scheduler nor R2, so
 * a stand-in for the bucket streams each backup into a file that is named after its cluster.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, { ControllerObject, RegistryObject } from "../../../workers/index.ts";

export { ControllerObject, RegistryObject };

export default {
  async fetch(request, env, ctx) {
    if (!request.url.endsWith("/cdn-cgi/scheduled")) return worker.fetch(request, env, ctx);
    const bucket = {
      head: async () => null,
      list: async () => ({ objects: [] }),
      put: (key: string, body: ReadableStream) =>
        env.FILES.fetch(`http://files/${key.split("@")[0]}.backup`, { method: "PUT", body }),
    } as unknown as R2Bucket;
    const event = { scheduledTime: Date.now(), cron: "", noRetry: () => undefined };
    await worker.scheduled(event, { ...env, BACKUPS: bucket });
    return new Response();
  },
} satisfies ExportedHandler<Env & { readonly FILES: Fetcher }>;
