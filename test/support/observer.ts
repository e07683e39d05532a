/** A `quorate controller` that is no voter. */

import { writeFileSync } from "node:fs";
import { onTestFinished } from "vitest";
import { format } from "../../host/controller/format/format.ts";
import { freePorts } from "../../host/ports.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { HostedController } from "../harness/controllers.ts";
import { testFolder } from "./command.ts";

export const OBSERVER_ID = 7;

/** Formats and starts it. It is killed after the test. */
export async function startObserver(
  { clusterId, bootstrap }: { readonly clusterId: string; readonly bootstrap: string },
  properties: Readonly<Record<string, string>> = {},
): Promise<HostedController> {
  const observer = new HostedController(OBSERVER_ID, testFolder(), await freePorts(2));
  onTestFinished(async () => void (await observer.stop("SIGKILL")));
  const all = {
    "process.roles": "controller",
    "node.id": String(OBSERVER_ID),
    "controller.quorum.bootstrap.servers": bootstrap,
    "controller.listener.names": "CONTROLLER",
    listeners: `CONTROLLER://127.0.0.1:${observer.port}`,
    "log.dirs": observer.directory,
    "quorate.http.listener": observer.baseUrl,
    "quorate.http.authentication.required": "false",
    ...properties,
  };
  writeFileSync(observer.file, propertiesText(Object.entries(all)));
  await format({ config: observer.file, clusterId, noInitialControllers: true }, () => undefined);
  await observer.start();
  return observer;
}
