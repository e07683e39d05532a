/**
 * Global setup of the layer `containers`: builds the image from the package. QUORATE_KEEP_IMAGE=1
 * uses that of the last run.
 */

import { buildImages } from "../harness/containers/images.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { packTarball } from "./tarball.ts";

export async function setup(): Promise<void> {
  if (process.env.QUORATE_KEEP_IMAGE === "1") return;
  const folder = makeTestFolder("image");
  try {
    await packTarball(folder.path);
    await buildImages(folder.path);
  } finally {
    folder.remove();
  }
}
