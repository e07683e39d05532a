/** The files and properties that operators copy to the machines of brokers. */

import { readFileSync } from "node:fs";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { defineBridgeCommand } from "../../../cli/bridge/bridge-command.ts";
import { ExitStatus } from "../../../cli/command/exit-status.ts";
import { SHORT_TIMEOUTS } from "../../../host/output/broker-properties.ts";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

test.each(["docs/operating/machines.md", "ops/chart/templates/NOTES.txt"])(
  "%s recommends the timeouts that the command prints",
  (path) => {
    expect(read(path).match(/\S*socket\.\S+=\d+/g)).toEqual(SHORT_TIMEOUTS);
  },
);

test("the systemd unit starts the bridge with the files that the guide installs, and does not retry a refused token", () => {
  const unit = read("ops/quorate-bridge.service");
  const setting = (name: string) => new RegExp(`^${name}=(.*)$`, "m").exec(unit)?.[1] ?? "";
  const [program, ...args] = setting("ExecStart").split(" ").slice(2);
  vi.stubEnv("QUORATE_URL", "https://gateway.example.com");
  onTestFinished(() => void vi.unstubAllEnvs());
  const command = defineBridgeCommand(new Command())
    .exitOverride()
    .action(() => {});
  const { tokenFile } = command.parse(args, { from: "user" }).opts();
  for (const path of [program, tokenFile, setting("EnvironmentFile")])
    expect(read("docs/operating/cloudflare-production.md")).toContain(`${path}\n`);
  expect(setting("RestartPreventExitStatus")).toBe(`${ExitStatus.USAGE} ${ExitStatus.DENIED}`);
});
