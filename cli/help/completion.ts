// `quorate completion`: a script for bash or zsh, derived from the command tree. It starts no
// process when Tab is pressed.

import { Argument, type Command } from "commander";
import { commandsOf, fullNameOf } from "../command/command-tree.ts";
import { show } from "../command/output.ts";

/**
 * Builds each shell's script. The script passes the current word and the preceding words to
 * `_quorate_candidates`, and falls back to file names if there are no candidates.
 */
const SHELLS = {
  bash: (shared: string) => `${shared}
_quorate() {
  local current=\${COMP_WORDS[COMP_CWORD]} candidates
  _quorate_candidates "$current" "\${COMP_WORDS[@]:1:COMP_CWORD-1}"
  COMPREPLY=($(compgen -W "$candidates" -- "$current"))
}
complete -o default -F _quorate quorate`,
  zsh: (shared: string) => `#compdef quorate
${shared}
_quorate() {
  local candidates
  _quorate_candidates "$PREFIX" "\${(@)words[2,CURRENT-1]}"
  if [[ -n $candidates ]]; then compadd -- \${=candidates}; else _files; fi
}
if [[ $funcstack[1] == _quorate ]]; then _quorate; else compdef _quorate quorate; fi`,
};

export function addCompletionCommand(program: Command): void {
  program
    .command("completion")
    .description("print the script that completes commands and options in a shell")
    .addArgument(new Argument("<shell>", "the shell").choices(Object.keys(SHELLS)))
    .action((shell: keyof typeof SHELLS) => {
      const script = SHELLS[shell](candidatesFunction(program));
      show({ value: { shell, script }, lines: script.split("\n") });
    });
}

/** Generates the shell function `_quorate_candidates`, in syntax that bash and zsh both accept. */
function candidatesFunction(program: Command): string {
  const commands = commandsOf(program);
  const names = commands.slice(1).map((command) => `"${fullNameOf(command)}"`);
  return `_quorate_candidates() {
  local current=$1 name=quorate previous= word
  shift
  for word in "$@"; do
    case "$name $word" in
      ${names.join("|")}) name="$name $word" ;;
    esac
    previous=$word
  done
  case "$name/$previous/$current" in
${commands.flatMap(casesOf).join("\n")}
  esac
}`;
}

function casesOf(command: Command): string[] {
  const help = command.createHelp();
  const options = [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
  const words = [
    ...help.visibleCommands(command).map((one) => one.name()),
    ...command.registeredArguments.flatMap((one) => one.argChoices ?? []),
  ];
  const line = (patterns: readonly string[], candidates: readonly string[]): string => {
    const cases = patterns.map((pattern) => `"${fullNameOf(command)}"/${pattern}`);
    return `    ${cases.join("|")}) candidates="${[...new Set(candidates)].join(" ")}" ;;`;
  };
  return [
    ...options
      .filter(({ required }) => required)
      .map(({ short, long, argChoices = [] }) =>
        line(
          [short, long].flatMap((flag) => (flag ? `${flag}/*` : [])),
          argChoices,
        ),
      ),
    line(
      ["*/-*"],
      options.flatMap(({ long }) => long ?? []),
    ),
    line(["*"], words),
  ];
}
