/** Completion in interactive shells. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { quorate, testFolder } from "../../support/command.ts";
import { openTerminal } from "../../support/terminal.ts";

/** What is typed before Tab, and the arguments afterwards. */
const LINES = [
  ["reas", "reassignment"],
  ["topic cr", "topic create"],
  ["--json topic del", "--json topic delete"],
  ["topic create list --repl", "topic create list --replication-factor"],
  ["topic list --js", "topic list --json"],
  ["partition list --state off", "partition list --state offline"],
  ["completion z", "completion zsh"],
  ["restore meta", "restore metadata.backup"],
  ["format -c meta", "format -c metadata.backup"],
  ["status --token", "status --token-file"],
];

test.each([
  ["bash", "bash --norc -i", "source <(cat _quorate)"],
  ["zsh", "zsh -f -i", "autoload -U compinit; compinit -u -D; source <(cat _quorate)"],
  ["zsh", "zsh -f -i", "fpath=($PWD $fpath); autoload -U compinit; compinit -u -D"],
])(
  "%s (%s) completes commands, options, values and files after: %s",
  async (shell, start, setup) => {
    const folder = testFolder();
    writeFileSync(join(folder, "_quorate"), quorate(["completion", shell]).stdout);
    writeFileSync(join(folder, "metadata.backup"), "");
    const terminal = openTerminal(start, { HOME: folder, HISTFILE: "/dev/null" });
    // The quotes keep the echo of the input from matching.
    terminal.type(`cd ${folder}; ${setup}; quorate() { echo "BE""GIN$*E""ND"; }; PS1='REA''DY'\n`);
    for (const [typed, completed] of LINES) {
      await terminal.until("READY");
      terminal.type(`quorate ${typed}\t\n`);
      await terminal.until("BEGIN");
      expect(await terminal.until("END")).toBe(completed);
    }
    terminal.type("exit\n");
    await terminal.ended();
  },
);
