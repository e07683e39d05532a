/**
 * The commands of docs/operating/cloudflare.md for two clusters in one deployment, under Wrangler
 * and Miniflare.
 */

import { expect, test } from "vitest";
import { MAIN, quorate, runUntil, testFolder } from "../support/command.ts";
import { project } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { serve } from "./wrangler-project.ts";

test("two clusters of one deployment each serve a stock broker through their bridge", async () => {
  const cwd = project(3);
  const { url } = await serve(cwd);
  for (const name of ["default", "staging"]) {
    const file = `${name}.token`;
    const options = ["--url", url, "--kafka-port", `${await freeTriple()}`];
    const created = quorate(["cluster", "create", name, ...options, "--bridge-token-file", file], {
      cwd,
    });
    expect(created.status, created.stderr).toBe(0);
    const args = [MAIN, "bridge", "--cluster", name, "--url", url, "--token-file", file];
    const bridge = await runUntil(args, "Press Ctrl-C", { cwd });
    const { session } = await startPrintedBroker(bridge.output(), testFolder());
    expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
      consumed: 10,
    });
  }
  const reused = [
    "cluster",
    "create",
    "third",
    "--url",
    url,
    "--bridge-token-file",
    "staging.token",
  ];
  expect(quorate(reused, { cwd }).stderr).toContain("staging.token exists.");
  expect(quorate(["status", "--url", url, "--cluster", "stagin"], { cwd }).stderr).toContain(
    "Cluster stagin does not exist, or is deleted. See: quorate cluster list",
  );
  const { stdout } = quorate(["cluster", "list", "--url", url], { cwd });
  expect(stdout.match(/^\w+(?= +active)/gm)).toEqual(["default", "staging"]);
}, 600_000);
