/**
 * Changes of the voters, with the code of `quorate voter`. Each ends with the same three node ids
 * as voters.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { VoterChanges } from "../../../../cli/quorum/voter-changes.ts";
import type { Fault } from "../driver/faults.ts";
import type { Run } from "../driver/run.ts";
import type { QuorateMachines } from "../network/machines.ts";

/** Only ends a run that hangs. */
const TIMEOUT_MS = 120_000;

/** `gatewayId` is a controller that runs throughout, and keeps its disk. */
export function voterChanges({ quorate, evidence }: Run, gatewayId: number): VoterChanges {
  const print = (line: string): void => evidence.line(gatewayId, line);
  return new VoterChanges(quorate.client(gatewayId), {
    print,
    wait: sleep,
    timeoutMs: TIMEOUT_MS,
  });
}

export function voterFaults(
  machines: QuorateMachines,
  run: Run,
  gatewayId: number,
): Record<string, Fault["inject"]> {
  const changes = (): VoterChanges => voterChanges(run, gatewayId);
  const removeAndAdd = async (id: number, progress: () => Promise<void>): Promise<void> => {
    await changes().remove(id);
    await progress();
    await changes().add(id);
  };
  return {
    "remove-and-add-leader": ({ leader, progress }) => removeAndAdd(leader.id, progress),
    "remove-and-add-follower": ({ followers, progress }) => removeAndAdd(followers[0].id, progress),
    async "replace-disk"({ signals, random, progress }) {
      const victim = random.find(({ id }) => id !== gatewayId)!;
      await signals.kill(victim);
      await machines.replaceDisk(victim);
      await progress();
      await signals.restart(victim);
      await changes().replace(victim.id, victim.id);
    },
  };
}
