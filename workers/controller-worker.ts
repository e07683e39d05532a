// The entry point of a Worker that runs one controller and no gateway. Only bindings of the other Workers reach it.

import { ControllerObject } from "./controller/controller-object.ts";
import { answerHeartbeat } from "./gateway/routes/heartbeats.ts";

ControllerObject.answerHeartbeat = answerHeartbeat;

export { ControllerObject };

export default { fetch: () => new Response(null, { status: 404 }) } satisfies ExportedHandler;
