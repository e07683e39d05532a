/** `quorate deploy check` on a wrangler.toml with named environments. */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { quorate } from "../../support/command.ts";
import { project } from "../../support/dev-project.ts";

const BINDINGS = `durable_objects.bindings = [
  { name = "CONTROLLER", class_name = "ControllerObject" },
  { name = "REGISTRY", class_name = "RegistryObject" },
]`;
const OBJECTS = `${BINDINGS}\ndurable_objects.code_update_strategy = { mode = "immediate" }`;

function check(environment: string) {
  const cwd = project(3);
  appendFileSync(join(cwd, "wrangler.toml"), `[env.production]\n${environment}\n`);
  return quorate(["deploy", "check"], { cwd });
}

test("a complete environment passes", () => {
  expect(check(`${OBJECTS}\nvars.CONTROLLER_COUNT = "5"`)).toMatchObject({ status: 0, stderr: "" });
});

test.each([
  ["Invalid num.partitions=x", `${OBJECTS}\nvars.CONTROLLER_PROPERTIES."num.partitions" = "x"`],
  ["quorate.typo", `${OBJECTS}\nvars.CONTROLLER_PROPERTIES."quorate.typo" = "1"`],
  ["REGISTRY is missing", ""],
  ["do not inherit code_update_strategy", BINDINGS],
])("an environment is refused with its name and the words: %s", (words, environment) => {
  expect(check(environment)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(`^wrangler.toml, \\[env.production\\]: .*${words}`),
  });
});
