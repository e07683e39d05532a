// Starts the process of a controller once, in a temporary folder and without a network.

import { rmSync } from "node:fs";
import { builtWorker } from "#worker";
import type { Uuid } from "../../../src/base/uuid.ts";
import { MetadataVersion } from "../../../src/state/features/metadata-version.ts";
import type { ControllerFile } from "../../controller/controller-file.ts";
import { ControllerProcess, socketPaths } from "../../controller/controller-process.ts";
import { Workspace } from "../../restore/sources/workspace.ts";
import { createPrivateFolder, createSocketFolder } from "../../storage/secrets/private-files.ts";
import { requireSupportedPlatform } from "../../workerd/platform.ts";
import { Recoveries } from "../../workerd/recoveries.ts";
import { blocker, type Finding } from "./finding.ts";

const ANY_DIRECTORY_ID = "dHJpYWwtZGlyZWN0b3J5IQ" as Uuid;

/**
 * A blocker if workerd cannot run on this machine, or if the controller in it refuses the
 * properties.
 */
export async function tryStart(file: ControllerFile): Promise<Finding[]> {
  const workspace = new Workspace();
  const socketFolder = createSocketFolder(workspace.newPath());
  const failure = await startOnce(file, workspace.newPath(), socketFolder).catch(
    ({ message }: Error) => message,
  );
  rmSync(socketFolder, { recursive: true, force: true });
  workspace.remove();
  return failure === null ? [] : [blocker(`The controller does not start: ${failure}`)];
}

async function startOnce(
  { node: { nodeId }, properties }: ControllerFile,
  folder: string,
  socketFolder: string,
): Promise<string | null> {
  requireSupportedPlatform();
  createPrivateFolder(folder);
  const controller = new ControllerProcess({
    nodeId,
    folder,
    properties,
    sockets: socketPaths(socketFolder),
    source: await builtWorker(),
    networkWarnings: [],
    recoveries: new Recoveries([nodeId], undefined),
    document: {
      clusterId: "trial",
      node: { id: nodeId, directoryId: ANY_DIRECTORY_ID },
      controllers: [],
      metadataVersion: MetadataVersion.MIN_SUPPORTED,
      features: {},
      accessToken: null,
    },
  });
  try {
    await controller.restart();
    return controller.failure;
  } finally {
    await controller.kill();
  }
}
