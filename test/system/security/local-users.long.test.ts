/** The loopback HTTP listener of a secured controller needs no token, so it must not serve the other users of the machine. */

import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../../../harness/controllers.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/quorum/controller-config.ts";
import { testFolder } from "../../support/command.ts";

const NOBODY = 65_534;

/** Needs root, or sudo without a password. */
function responseToNobody(url: string): string {
  const script = `process.setuid(${NOBODY}); fetch("${url}").then(async (r) => console.log(r.status, await r.text()))`;
  const node = [process.execPath, "-e", script];
  const [program = "", ...args] = process.geteuid?.() === 0 ? node : ["sudo", "-n", ...node];
  return execFileSync(program, args, { encoding: "utf8" });
}

test("with an authorizer another local user gets 403, unless the properties open the API", async () => {
  const properties = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
  };
  const quorum = await formatControllers({ folder: testFolder(), ids: [1], properties });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  const url = `${controller.baseUrl}/kafka/v3/clusters`;
  const served = () => expect.poll(async () => (await fetch(url)).status).toBe(200);
  await controller.start();
  await served();
  expect(responseToNobody(url)).toMatch(/^403 {"error_code":40302,"message":"Only root and/);
  await controller.stop("SIGTERM");
  await controller.start("--override", "quorate.http.authentication.required=false");
  await served();
  expect(responseToNobody(url)).toMatch(/^200 /);
});
