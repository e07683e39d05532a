/** Counts the elections of idle quorums of Quorate, one for each round trip, which run at the same time. */

import { join } from "node:path";
import { waitMs } from "../../harness/wait.ts";
import { createMachines } from "./machines.ts";
import { type Quorum, settle, startQuorateQuorum } from "./quorums.ts";
import type { Recorder } from "./recorder.ts";
import { ROUND_TRIPS_MS } from "./results.ts";

export async function countElections(
  { folder, program, minutes }: { folder: string; program: string; minutes: number },
  recorder: Recorder,
): Promise<void> {
  const quorums: Quorum[] = [];
  for (const roundTripMs of ROUND_TRIPS_MS) {
    const machines = await createMachines(join(folder, `quorate-${roundTripMs}`), roundTripMs);
    quorums.push(await startQuorateQuorum(machines, program));
    await settle(quorums.at(-1)!);
  }
  const epochs = () => Promise.all(quorums.map(async (quorum) => (await settle(quorum)).epoch));
  const first = await epochs();
  for (let quietMinutes = 1; quietMinutes <= minutes; quietMinutes++) {
    await waitMs(60_000);
    const counts = (await epochs()).map((epoch, index) => epoch - first[index]!);
    const samples = ROUND_TRIPS_MS.map((roundTripMs, index) => {
      return {
        metric: "elections",
        system: "quorate",
        roundTripMs,
        value: counts[index]!,
      } as const;
    });
    recorder.update({ quietMinutes, samples });
    recorder.progress(`new epochs after ${quietMinutes} min: ${counts.join(", ")}`);
  }
}
