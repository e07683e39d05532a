// The second workerd process of `quorate controller`. It serves HTTP, so that no request runs in the thread of the controller.
// It has no storage, no secret and no dialer, and reaches only the process of its controller.

import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { lowerPriority } from "../network/front/lower-priority.ts";
import { quoted, workerdConfig } from "../workerd/process-config.ts";
import { Recoveries } from "../workerd/recoveries.ts";
import { Workerd } from "../workerd/workerd.ts";
import { type ControllerProcessOptions, endWithHost, RPC_OVER_HTTP } from "./controller-process.ts";

type GatewayProcessOptions = Pick<
  ControllerProcessOptions,
  "nodeId" | "folder" | "sockets" | "source" | "properties" | "document" | "onLine" | "onExit"
>;

/** The gateway reads these. Any other property may be a secret, and is not written to a file. */
const GATEWAY_PROPERTY = /^(quorate\.http\.(?!ssl\.)|authorizer\.class\.name$)/;
/** Half of the range. Linux then ends the gateway before the controller when it runs out of memory. */
const OOM_SCORE_ADJUSTMENT = 500;

export class GatewayProcess extends Workerd {
  constructor(options: GatewayProcessOptions) {
    super({
      ...options,
      name: "the gateway",
      lockDescriptor: undefined,
      sockets: 1,
      socketPaths: [options.sockets.http],
      httpSocket: options.sockets.http,
      controllerIds: [],
      recoveries: new Recoveries([], undefined),
      secrets: {},
      config: configOf(options),
      configFile: "gateway.capnp",
      onSpawn: (child) => {
        endWithHost(child);
        yieldToController(child);
      },
    });
  }
}

function configOf({ nodeId, sockets, properties, document }: GatewayProcessOptions): string {
  const open = Object.entries(properties).filter(([name]) => GATEWAY_PROPERTY.test(name));
  const address = (path: string): string => `address = ${quoted(`unix:${path}`)}`;
  return workerdConfig({
    folder: null,
    secrets: {},
    services: [`(name = "controller", external = (${address(sockets.calls)}, ${RPC_OVER_HTTP}))`],
    sockets: [`(name = "http", ${address(sockets.http)}, http = (), service = "worker")`],
    bindings: [
      '(name = "PROCESS_OF_CONTROLLER", service = "controller")',
      `(name = "CONTROLLER_ID", text = "${nodeId}")`,
      ...(document.isFollower ? ['(name = "IS_FOLLOWER", text = "true")'] : []),
      `(name = "CONTROLLER_PROPERTIES", json = ${quoted(JSON.stringify(Object.fromEntries(open)))})`,
    ],
  });
}

function yieldToController({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  const priority = lowerPriority(pid);
  // Where Linux schedules sessions as groups, only the priority of the group counts. The process has a session of its own.
  const settings = { autogroup: priority, oom_score_adj: OOM_SCORE_ADJUSTMENT };
  for (const [name, value] of Object.entries(settings)) {
    try {
      writeFileSync(`/proc/${pid}/${name}`, String(value), { flag: "r+" });
    } catch {
      // Other systems have no such setting.
    }
  }
}
