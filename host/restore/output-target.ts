// The `--output` target: a new folder with a metadata directory for each controller. We write it
// under a temporary name and then rename it, so that it is never seen half written.

import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { createPrivateFolder } from "../storage/secrets/private-files.ts";
import type { Source } from "./source.ts";
import { omissionRisks } from "./source-properties.ts";
import { freeIds, type Target, type TargetOptions } from "./target.ts";

export interface OutputOptions extends Pick<TargetOptions, "controllers"> {
  readonly output: string;
}

interface Written {
  readonly epoch: number;
  readonly accessToken: string | null;
  /** A further sentence for the operator. */
  readonly note?: string;
}

export function directoryOf(output: string, controllerId: number | string): string {
  return join(output, `controller-${controllerId}`);
}

/**
 * Throws if the output folder exists. By default, the new controllers keep the old addresses, and
 * also the old IDs unless brokers use them. `server` is the name of the program that will run them.
 */
export function outputTarget(
  source: Source,
  { output, controllers = successorsOf(source) }: OutputOptions,
  server: string,
  writeDirectories: (staging: string, controllers: Target["controllers"]) => Promise<Written>,
): Target {
  if (existsSync(output))
    throw new Error(`${output} exists. Pass a folder that does not exist yet with --output.`);
  if (controllers.length === 0)
    throw new Error(
      "The source does not record its voters. List the new controllers with --controllers.",
    );
  const place = "the properties file of each new controller";
  return {
    risks: source.hasLoggedProperties ? omissionRisks(source.properties, {}, place) : [],
    description: `directories of ${server} controllers in ${output}`,
    propertiesAdvice: "Set them in the properties file of each new controller.",
    controllers,
    keepsListener: true,
    async write() {
      createPrivateFolder(dirname(output));
      const staging = mkdtempSync(`${resolve(output)}.part-`);
      try {
        const { epoch, accessToken, note } = await writeDirectories(staging, controllers);
        renameSync(staging, output);
        const message = `Wrote all controllers with epoch ${epoch}. Use ${directoryOf(output, "<id>")} as the log.dirs of each, and do not format it.`;
        return { message: note === undefined ? message : `${message} ${note}`, accessToken };
      } finally {
        rmSync(staging, { recursive: true, force: true });
      }
    },
  };
}

function successorsOf(source: Source): Target["controllers"] {
  const ids = freeIds(
    source.controllers.map(({ id }) => id),
    source,
  );
  return source.controllers.map((former, index) => ({ ...former, id: ids[index] ?? former.id }));
}
