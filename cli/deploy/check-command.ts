// `quorate deploy check`: the build command of wrangler.toml, which stops `wrangler deploy` before
// an invalid variable reaches the controllers, and `wrangler dev` beside `npm start`.

import type { Command } from "commander";
import {
  reportIgnoredProperties,
  unknownPropertyMessage,
} from "../../host/output/ignored-properties.ts";
import {
  DEFAULT_ADMIN_PRINCIPAL,
  superUsersProblem,
} from "../../src/controller/config/administrator.ts";
import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import { ignoredProperties } from "../../src/controller/config/properties/ignored-properties.ts";
import { report, show } from "../command/output.ts";
import { requireNoQuorateDev } from "./dev-data.ts";
import { readDeploymentVars } from "./wrangler.ts";

export function addDeployCheckCommand(program: Command): void {
  program
    .command("deploy")
    .description("check the configuration for `wrangler deploy`")
    .command("check")
    .description("validate the variables in wrangler.toml; Wrangler runs this before each build")
    .option(
      "--administrator <principal>",
      "principal of the first access token",
      DEFAULT_ADMIN_PRINCIPAL,
    )
    .action(checkDeployment);
}

function checkDeployment({ administrator }: { readonly administrator: string }): void {
  const vars = readDeploymentVars();
  requireNoQuorateDev();
  const problem = superUsersProblem(controllerConfig(vars.CONTROLLER_PROPERTIES), administrator);
  if (problem !== null) throw new Error(`wrangler.toml: ${problem}`);
  const properties = new Map(Object.entries(vars.CONTROLLER_PROPERTIES ?? {}));
  const [unknown] = ignoredProperties(properties, null).unknown;
  if (unknown !== undefined) throw new Error(`wrangler.toml: ${unknownPropertyMessage(unknown)}`);
  reportIgnoredProperties(properties, null, report);
  show({ value: { is_valid: true }, lines: [] });
}
