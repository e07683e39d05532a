/**
 * A machine for a container runtime or a Kubernetes node: namespaces for the network, the mounts,
 * the host name, the processes and the cgroups. It has no route to the network, and folders of its
 * own for the state of the system. Its first process ends when the pipe from this process closes,
 * and the system then kills all others.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import type { CommandLine } from "../network/namespace.ts";
import { ENVIRONMENT, requirePrograms, run } from "./programs.ts";

const KINDS = ["--net", "--mount", "--uts", "--ipc", "--pid", "--cgroup"];
const PRIVATE_FOLDERS = ["/var/lib", "/var/log", "/var/tmp", "/etc/cni"];
/** kubelet changes these settings of the whole machine unless it reads these values. */
const SYSCTLS = {
  "vm/overcommit_memory": 1,
  "vm/panic_on_oom": 0,
  "kernel/panic": 10,
  "kernel/panic_on_oops": 1,
  "kernel/keys/root_maxkeys": 1_000_000,
  "kernel/keys/root_maxbytes": 25_000_000,
};
/**
 * Half the default. The containers leave the scheduling group of the test, and its priority with
 * it.
 */
const CPU_SHARES = 512;

interface Hierarchy {
  readonly mountPoint: string;
  /** The cgroup of the sandbox, below that of this process. */
  readonly path: string;
}

export class Sandbox {
  readonly folder: string;
  readonly #holder: ChildProcess;
  readonly #hierarchies: readonly Hierarchy[];
  readonly #env: NodeJS.ProcessEnv;

  private constructor(folder: string, variables: NodeJS.ProcessEnv) {
    this.folder = folder;
    this.#env = { ...ENVIRONMENT, ...variables };
    this.#hierarchies = createCgroups(basename(folder));
    const moves = this.#hierarchies.map(({ path }) => `echo 0 >'${path}/cgroup.procs'`);
    this.write("enter.sh", [...moves, 'exec "$@"'].join("\n"));
    const script = `${setUpScript(folder, this.#hierarchies)}; echo; read -r _`;
    // As the first process, catatonit collects those that runtimes detach.
    const unshare = [
      "unshare",
      ...KINDS,
      "--fork",
      "--kill-child",
      "--mount-proc",
      "catatonit",
      "--",
    ];
    const [file, ...args] = this.#inCgroups([...unshare, "sh", "-ec", script]);
    this.#holder = spawn(file, args, { env: this.#env });
  }

  /** `folder` is empty. All commands get `variables`. */
  static async create(folder: string, variables: NodeJS.ProcessEnv): Promise<Sandbox> {
    requirePrograms("unshare", "nsenter", "ip", "catatonit");
    const sandbox = new Sandbox(folder, variables);
    const { stdout, stderr } = sandbox.#holder;
    const failure = await Promise.race([once(stdout!, "data").then(() => null), text(stderr!)]);
    if (failure === null) return sandbox;
    await sandbox.close();
    throw new Error(`Cannot create the namespaces: ${failure}`);
  }

  /**
   * Writes a file into the folder, and returns its path. An object becomes JSON, which is also
   * YAML.
   */
  write(name: string, content: string | object): string {
    const path = join(this.folder, name);
    writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
    return path;
  }

  /** Returns the standard output. Rejects with both streams if the program fails. */
  run(command: CommandLine, input = ""): Promise<string> {
    return run(this.#inside(command), input, this.#env);
  }

  /** Starts a server that runs until `close`. Its output goes to `<program>.log` in the folder. */
  start(command: CommandLine): void {
    const log = openSync(join(this.folder, `${basename(command[0])}.log`), "a");
    // Servers otherwise outweigh the containers, which have small shares of the CPU.
    const [file, ...args] = this.#inside(["nice", ...command]);
    spawn(file, args, { env: this.#env, stdio: ["ignore", log, log] }).unref();
  }

  /** Ends all processes, which removes the mounts and the network. Then removes the cgroups. */
  async close(): Promise<void> {
    const exited = this.#holder.exitCode === null && once(this.#holder, "exit");
    this.#holder.stdin?.end();
    await exited;
    for (const { path } of this.#hierarchies) await removeCgroup(path);
  }

  #inside(command: CommandLine): CommandLine {
    const { pid, exitCode } = this.#holder;
    if (exitCode !== null) throw new Error("Cannot use a sandbox that is closed");
    const first = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
    return this.#inCgroups(["nsenter", `--target=${first}`, ...KINDS, ...command]);
  }

  #inCgroups(command: readonly string[]): CommandLine {
    return ["sh", "-e", join(this.folder, "enter.sh"), ...command];
  }
}

function setUpScript(folder: string, hierarchies: readonly Hierarchy[]): string {
  const cover = (target: string, content?: string): string => {
    const source = join(folder, "system", target);
    mkdirSync(content === undefined ? source : join(source, ".."), { recursive: true });
    if (content !== undefined) writeFileSync(source, content);
    return `mount --bind '${source}' ${target}`;
  };
  return [
    "ip link set lo up",
    "hostname node",
    cover("/etc/resolv.conf", "nameserver 127.0.0.1\n"),
    cover("/etc/hosts", "127.0.0.1 localhost node\n"),
    ...PRIVATE_FOLDERS.filter(existsSync).map((target) => cover(target)),
    ...["/run", "/dev/shm"].map((target) => `mount -t tmpfs tmpfs ${target}`),
    ...Object.entries(SYSCTLS).map(([name, value]) => cover(`/proc/sys/${name}`, `${value}\n`)),
    ...hierarchies.map(
      ({ mountPoint, path }) =>
        `mkdir /run/moved; mount --bind '${path}' /run/moved; umount '${mountPoint}'; mount --move /run/moved '${mountPoint}'; rmdir /run/moved`,
    ),
    // unshare has made all mounts private, so they are shared only with the containers.
    "mount --make-rshared /",
  ].join("; ");
}

/** One in each hierarchy. The limits of this process still apply. */
function createCgroups(name: string): Hierarchy[] {
  const lines = (path: string) => readFileSync(path, "utf8").trim().split("\n");
  const mounts = lines("/proc/self/mounts").map((line) => line.split(" "));
  if (!mounts.some(([, , type]) => type === "cgroup"))
    throw new Error("This test needs cgroups of version 1, alone or beside version 2.");
  return lines("/proc/self/cgroup").flatMap((line) => {
    const [, controllers = "", own = ""] = line.split(":");
    const [controller = ""] = controllers.split(",");
    const [, mountPoint] =
      mounts.find(([, , type, options = ""]) =>
        controller === ""
          ? type === "cgroup2"
          : type === "cgroup" && options.split(",").includes(controller),
      ) ?? [];
    if (mountPoint === undefined) return [];
    const path = join(mountPoint, own, name);
    mkdirSync(path);
    for (const file of controller === "cpuset" ? ["cpuset.cpus", "cpuset.mems"] : [])
      writeFileSync(join(path, file), readFileSync(join(path, "..", file)));
    if (controller === "cpu") writeFileSync(join(path, "cpu.shares"), `${CPU_SHARES}`);
    return [{ mountPoint, path }];
  });
}

async function removeCgroup(path: string): Promise<void> {
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) await removeCgroup(join(path, entry.name));
  // nsenter ends a moment after its program.
  while (readFileSync(join(path, "cgroup.procs"), "utf8") !== "") await new Promise(setImmediate);
  rmdirSync(path);
}
