import { waitUntil } from "./deadline.ts";
import { runToolOk } from "./tools.ts";

/** Runs a command of MetadataShell, again if the shell has not read the whole log yet. */
export function shellOn(path: string, command: readonly string[]): Promise<string> {
  return waitUntil(`MetadataShell ${command.join(" ")}`, 60_000, async () => {
    const output = await runToolOk("MetadataShell", ["--snapshot", path, ...command]);
    return output.includes("No such file or directory") ? undefined : output.trim();
  });
}
