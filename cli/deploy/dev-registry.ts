// Decides whether `quorate dev` joins Wrangler's dev registry, where Workers under `wrangler dev`
// look up their service bindings by name. We join only if no running server has our name.
//
// Left to itself, Miniflare would wait for the name to become free. A second instance would then
// take over the traffic whenever the first restarts, and a killed instance's entry would block its
// successor for 90 s.

import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { tryLock } from "../../host/storage/data/kernel-lock.ts";
import { createPrivateFolder } from "../../host/storage/secrets/private-files.ts";

type Registry = Pick<typeof import("miniflare"), "getDefaultDevRegistryPath" | "getWorkerRegistry">;

export interface NameClaim {
  /** The name of the Worker. */
  readonly name: string;
  /** Why other Workers cannot bind to this one; null if they can. */
  readonly obstacle: string | null;
}

/** Reserves the name until this process exits, unless another development server has it. */
export async function claimName(registry: Registry, name: string): Promise<NameClaim> {
  try {
    const isClaimed = await tryClaim(registry, name);
    return { name, obstacle: isClaimed ? null : "another development server has that name" };
  } catch (error) {
    // The registry is in the home folder, which can be read-only. Everything else works without it.
    return { name, obstacle: (error as Error).message };
  }
}

async function tryClaim(registry: Registry, name: string): Promise<boolean> {
  const path = registry.getDefaultDevRegistryPath();
  // Without a lock, two instances that start together would both find the name free.
  const lockFolder = join(path, ".quorate-locks", name);
  createPrivateFolder(lockFolder);
  const lock = tryLock(lockFolder);
  if (lock === null) return false;
  const entry = registry.getWorkerRegistry(path)[name];
  if (entry !== undefined && (await isListening(entry.debugPortAddress))) {
    lock.release();
    return false;
  }
  rmSync(join(path, name), { force: true });
  return true;
}

/** `address` is a host and a port, such as 127.0.0.1:4000. */
async function isListening(address: string): Promise<boolean> {
  const { hostname, port } = new URL(`tcp://${address}`);
  const socket = connect(Number(port), hostname);
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
