/**
 * Loads patched copies of the controller's code: the older build that runs beside the current one,
 * and planted bugs. Patches apply while modules are loaded; the files stay unchanged.
 */

import { registerHooks, stripTypeScriptTypes } from "node:module";
import { ParkedReplies } from "../../../src/controller/call-data/parked.ts";
import { QuorumNode } from "../../../src/controller/controller-node.ts";
import * as renumbering from "../../../src/controller/migration/restore/renumbering.ts";
import { ParkedController } from "../../../src/controller/parking/parked-controller.ts";
import { ParkingNode } from "../../../src/controller/parking/parking-node.ts";
import { sqlDatabase } from "../../../src/controller/storage/node-stores.ts";
import { LogTail } from "../../../src/raft/storage/log-tail.ts";
import { ListenerHistory } from "../../../src/state/brokers/listener-history.ts";
import { WriteBehindStore } from "../../../src/state/table/write-behind-store.ts";
import type { Build } from "../world/controller-instance.ts";

/** A replacement in one source file. */
export interface Patch {
  /** Path below the root of the repository. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

const ROOT = new URL("../../../", import.meta.url);
const ENTRY_POINT = "src/controller/controller-node.ts";
const PLATFORM = new URL("test/sim/http/platform/cloudflare-workers.ts", ROOT).href;
const patchesOfBuild = new Map<string, readonly Patch[]>();
/** The patches that were applied, by build. */
const applied = new Map<string, Set<Patch>>();
/**
 * Sources without their types. Most files are the same in all builds, and stripping takes longer
 * than a run.
 */
const scripts = new Map<string, string>();

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier === "cloudflare:workers" ? PLATFORM : specifier, context);
    const build = buildOf(context.parentURL);
    if (build === null || !isOwn(resolved.url)) return resolved;
    return { ...resolved, url: inBuild(resolved.url, build) };
  },
  load(url, context, next) {
    const loaded = next(url, context);
    const build = buildOf(url);
    if (build === null) return loaded;
    const path = url.slice(ROOT.href.length).replace(/\?.*$/, "");
    let source = String(loaded.source);
    for (const patch of patchesOfBuild.get(build) ?? []) {
      if (patch.file !== path) continue;
      source = applyPatch(source, patch);
      applied.get(build)?.add(patch);
    }
    const script = scripts.get(source) ?? stripTypeScriptTypes(source);
    scripts.set(source, script);
    return { ...loaded, format: "module", source: script };
  },
});

export const CURRENT_BUILD: Build = {
  name: "current",
  QuorumNode,
  sqlDatabase,
  renumbering,
  ListenerHistory,
  writeBehindCode: { WriteBehindStore, LogTail },
  parkingCode: { ParkingNode, ParkedController, ParkedReplies },
};

/**
 * Loads another copy of the controller's code with the patches applied. Throws when a patch does
 * not apply.
 */
export async function loadBuild(name: string, patches: readonly Patch[]): Promise<Build> {
  const load = loaderOf(name, patches);
  const loaded = await load(ENTRY_POINT);
  const { WriteBehindStore } = await load("src/state/table/write-behind-store.ts");
  const { LogTail } = await load("src/raft/storage/log-tail.ts");
  const { ParkingNode } = await load("src/controller/parking/parking-node.ts");
  const { ParkedController } = await load("src/controller/parking/parked-controller.ts");
  const { ParkedReplies } = await load("src/controller/call-data/parked.ts");
  const { ListenerHistory } = await load("src/state/brokers/listener-history.ts");
  const renumbering = await load("src/controller/migration/restore/renumbering.ts");
  requireApplied(name, patches);
  return {
    name,
    QuorumNode: loaded.QuorumNode,
    sqlDatabase: (await load("src/controller/storage/node-stores.ts")).sqlDatabase,
    renumbering,
    ListenerHistory,
    writeBehindCode: { WriteBehindStore, LogTail },
    parkingCode: { ParkingNode, ParkedController, ParkedReplies },
  };
}

/** The same for the simulation of the HTTP path, with the Worker, the client and the example. */
export async function loadHttpBuild(name: string, patches: readonly Patch[]) {
  const load = loaderOf(name, patches);
  const loaded: typeof import("../http/simulate.ts") = await load("test/sim/http/simulate.ts");
  requireApplied(name, patches);
  return loaded;
}

function loaderOf(name: string, patches: readonly Patch[]) {
  patchesOfBuild.set(name, patches);
  if (!applied.has(name)) applied.set(name, new Set());
  return (file: string) => import(inBuild(new URL(file, ROOT).href, name));
}

function requireApplied(name: string, patches: readonly Patch[]): void {
  const unused = patches.filter((patch) => !applied.get(name)?.has(patch));
  if (unused.length > 0) {
    throw new Error(`Build ${name} never loads ${unused.map(({ file }) => file).join(", ")}`);
  }
}

/** All builds share the libraries. */
function isOwn(url: string): boolean {
  return url.startsWith(ROOT.href) && url.endsWith(".ts");
}

function applyPatch(source: string, patch: Patch): string {
  const { file, find, replace } = patch;
  const parts = source.split(find);
  if (parts.length !== 2) {
    throw new Error(`Cannot patch ${file}: "${find}" occurs in it ${parts.length - 1} times`);
  }
  return parts.join(replace);
}

function buildOf(url: string | undefined): string | null {
  if (url === undefined || !url.startsWith("file:")) return null;
  return new URL(url).searchParams.get("build");
}

function inBuild(url: string, build: string): string {
  const marked = new URL(url);
  marked.searchParams.set("build", build);
  return marked.href;
}
