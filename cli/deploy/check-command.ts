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
    .description(
      "validate the variables of each environment in wrangler.toml; Wrangler runs this before each build",
    )
    .option(
      "--administrator <principal>",
      "principal of the first access token",
      DEFAULT_ADMIN_PRINCIPAL,
    )
    .action(checkDeployment);
}

function checkDeployment({ administrator }: { readonly administrator: string }): void {
  const ofAllEnvironments = new Map<string, string>();
  readDeploymentVars(({ CONTROLLER_PROPERTIES: given }) => {
    const properties = new Map(Object.entries(given ?? {}));
    for (const [name, value] of properties) ofAllEnvironments.set(name, value);
    const [unknown] = ignoredProperties(properties, null).unknown;
    return (
      superUsersProblem(controllerConfig(given), administrator) ??
      (unknown === undefined ? null : unknownPropertyMessage(unknown))
    );
  });
  requireNoQuorateDev();
  reportIgnoredProperties(ofAllEnvironments, null, report);
  show({ value: { is_valid: true }, lines: [] });
}
