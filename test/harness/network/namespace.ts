/**
 * Linux namespaces for the network, the mounts and the host name. They have no name and no file: a
 * process holds them until its pipe from this process closes. So two runs cannot collide, and
 * nothing remains however this process ends.
 */

import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";

/** A program and its arguments. */
export type CommandLine = readonly [string, ...string[]];

const KINDS = ["--net", "--mount", "--uts"];
/** Any other user is root in a user namespace, which all namespaces of a network share. */
const IS_ROOT = process.getuid?.() === 0;
const ENTER_USER = IS_ROOT ? [] : ["--user", "--preserve-credentials"];
const REQUIREMENTS =
  "A test network needs Linux with util-linux, iproute2 and nftables, and either root or unprivileged user namespaces.";

export class Namespace {
  readonly #holder: ChildProcess;
  readonly #children = new Set<ChildProcess>();

  private constructor(holder: ChildProcess) {
    this.#holder = holder;
    this.#track(holder);
  }

  /**
   * Creates namespaces with the mounts of `parent`, and runs the shell script `setUp` in them.
   * Rejects with the requirements.
   */
  static async create(setUp: string, parent?: Namespace): Promise<Namespace> {
    const user = IS_ROOT || parent !== undefined ? [] : ["--user", "--map-root-user"];
    const script = `ip link set lo up; ${setUp}; echo; read -r _`;
    const unshare: CommandLine = ["unshare", ...user, ...KINDS, "sh", "-ec", script];
    const [file, ...args] = parent?.command(unshare) ?? unshare;
    const holder = spawn(file, args, { env: withSystemPrograms() });
    const failure = await Promise.race([
      once(holder.stdout, "data").then(() => null),
      Promise.all([text(holder.stderr), once(holder, "close")]).then(([stderr]) => stderr, String),
    ]);
    if (failure === null) return new Namespace(holder);
    throw new Error(`Cannot create a network namespace: ${failure.trim()}\n${REQUIREMENTS}`);
  }

  /** Identifies the namespaces, as in `ip link set … netns <pid>`. */
  get pid(): number {
    const { pid } = this.#holder;
    // The system can give the id to a process in the machine's own namespace.
    if (pid === undefined || !this.#children.has(this.#holder))
      throw new Error("Cannot use a network namespace that is closed");
    return pid;
  }

  /**
   * The command line that runs `command` here. The program keeps the process id, and is killed when
   * this process ends.
   */
  command(command: CommandLine): CommandLine {
    return [
      "nsenter",
      ...[`--target=${this.pid}`, ...ENTER_USER, ...KINDS],
      ...["setpriv", "--pdeathsig", "KILL"],
      // Entering a mount namespace changes the working directory.
      ...["env", `--chdir=${process.cwd()}`, ...command],
    ];
  }

  /** Starts a program, which `close` kills. */
  spawn(command: CommandLine, options: SpawnOptions = {}): ChildProcess {
    const [file, ...args] = this.command(command);
    return this.#track(spawn(file, args, options));
  }

  /**
   * Runs a program such as `ip` or `nft`, and returns its output. Rejects with its message if it
   * fails.
   */
  async run(command: CommandLine, input = ""): Promise<string> {
    const child = this.spawn(command, { env: withSystemPrograms() });
    child.stdin?.on("error", () => undefined).end(input);
    const [stdout, stderr, [status]] = await Promise.all([
      text(child.stdout!),
      text(child.stderr!),
      once(child, "close"),
    ]);
    if (status === 0) return stdout;
    throw new Error(`Cannot run ${command.join(" ")}: it ended with ${status}.\n${stderr}${input}`);
  }

  /** Runs commands of `ip`, such as `link set eth0 up`. */
  async ip(...commands: readonly string[]): Promise<void> {
    await this.run(["ip", "-batch", "-"], `${commands.join("\n")}\n`);
  }

  /** Kills the programs of `spawn`. The system removes the namespaces with their last process. */
  async close(): Promise<void> {
    const exits = [...this.#children].map((child) => once(child, "exit"));
    for (const child of this.#children) child.kill("SIGKILL");
    await Promise.all(exits);
  }

  #track(child: ChildProcess): ChildProcess {
    if (child.pid !== undefined) this.#children.add(child);
    return child.once("exit", () => this.#children.delete(child));
  }
}

/** Debian has `ip` and `nft` in a folder that is only in the path of root. */
function withSystemPrograms(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
}
