// `quorate deploy check`, which Wrangler runs as the build command in wrangler.toml. It stops a
// deployment before an invalid setting reaches the controllers. It also keeps `wrangler dev` from
// starting while `npm start` is using the same data.

import type { Command } from "commander";
import { reportIgnoredProperties } from "../../host/output/ignored-properties.ts";
import { readVariable } from "../../workers/bindings/variables.ts";
import { note, report, show } from "../command/output.ts";
import { configWarnings, requireValidConfig } from "./config-mistakes.ts";
import { requireNoQuorateDev } from "./dev-data.ts";
import { findConfigFiles, readConfigFile } from "./wrangler-config.ts";

export function addDeployCheckCommand(program: Command): void {
  program
    .command("deploy")
    .description("check the configuration for `wrangler deploy`")
    .command("check")
    .description(
      "find invalid and misplaced settings in Wrangler's configuration; Wrangler runs this before each build",
    )
    .argument(
      "[files...]",
      "TOML or JSON files (default: Wrangler's --config, or else each wrangler* file in this folder that configures Quorate)",
    )
    .action(checkDeployment);
}

function checkDeployment(given: readonly string[]): void {
  const files = given.length > 0 ? given : findConfigFiles();
  if (files.length === 0)
    throw new Error(
      "Found no Wrangler configuration for Quorate. Run this command in the folder of your wrangler.toml or wrangler.jsonc, or pass the file's path.",
    );
  const properties = files.flatMap((path) => {
    const config = readConfigFile(path);
    requireValidConfig(path, config);
    for (const warning of configWarnings(path, config)) note(warning);
    const environments = [config, ...Object.values(config.env ?? {})];
    return environments.flatMap(({ vars = {} }) =>
      Object.entries(readVariable(vars, "CONTROLLER_PROPERTIES")),
    );
  });
  requireNoQuorateDev();
  reportIgnoredProperties(new Map(properties), null, report);
  show({ value: { is_valid: true, files }, lines: [`Checked ${files.join(", ")}.`] });
}
