/** Takes a CPU profile of Quorate's active controller under load, in processes with inspectors. */

import { freePorts } from "../../host/ports.ts";
import { type CpuProfile, Inspector } from "../harness/inspector.ts";
import { Cluster } from "../harness/side/cluster.ts";
import { startQuorate } from "../harness/side/quorate-side.ts";
import type { Share } from "./cpu-profile.ts";

const CONTROLLERS = 3;
/** A profile during a failover is useless and is repeated, up to this many times. */
const MAX_PROFILES = 3;

/** A load on a running quorum. */
export interface Profiled {
  /** The id of the current active controller. */
  activeId(): Promise<number>;
  /** Keeps the active controller busy for this time. */
  work(durationMs: number): Promise<void>;
  close(): Promise<void>;
}

/** The metric name for a share of the profile. */
export function profileMetric(what: string, share: Share): string {
  return `profile of ${what}: ${share}`;
}

/** Profiles the active controller after its code has been compiled. */
export async function profileOf(
  start: (inspectorPorts: readonly number[]) => Promise<Profiled>,
  { warmUpMs, loadMs }: { readonly warmUpMs: number; readonly loadMs: number },
): Promise<CpuProfile> {
  const ports = await freePorts(CONTROLLERS);
  const profiled = await start(ports);
  try {
    await profiled.work(warmUpMs);
    for (let left = MAX_PROFILES; left > 0; left--) {
      const id = await profiled.activeId();
      const profile = await profileAt(ports[id - 1] ?? 0, () => profiled.work(loadMs));
      if ((await profiled.activeId()) === id) return profile;
    }
    throw new Error("The leadership moved during each profile");
  } finally {
    await profiled.close();
  }
}

async function profileAt(inspectorPort: number, work: () => Promise<void>): Promise<CpuProfile> {
  const inspector = await Inspector.open(inspectorPort);
  try {
    return await inspector.cpuProfile(work);
  } finally {
    inspector.close();
  }
}

/** A quorum with brokers, and a load over the Kafka protocol. */
export async function profiledCluster(
  inspectorPorts: readonly number[],
  work: (cluster: Cluster, durationMs: number) => Promise<void>,
): Promise<Profiled> {
  const cluster = await Cluster.on(await startQuorate({ inspectorPorts }));
  return {
    activeId: async () => (await cluster.active()).id,
    work: (durationMs) => work(cluster, durationMs),
    close: () => cluster.close(),
  };
}
