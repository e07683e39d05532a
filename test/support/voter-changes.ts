/** The commands of `quorate voter` in the process of the test. */

import { setTimeout as wait } from "node:timers/promises";
import { type Placement, VoterChanges } from "../../cli/quorum/voter-changes.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";

export function voterCommands(client: QuorateClient) {
  const lines: string[] = [];
  const print = (line: string): void => void (line.startsWith("Waiting") || lines.push(line));
  const placed = (placement: Placement) =>
    new VoterChanges(client, { print, wait, timeoutMs: 60_000, placement });
  /** As `id:slot`, where the slot is the distance of its port from the first one. */
  const voters = async (): Promise<string> => {
    const { endpoints, bootstrap_endpoints: first } = (await client.quorum.get()).value;
    const slots = endpoints.map(({ controller_id: id, port }) => `${id}:${port - first[0]!.port}`);
    return slots.sort().join(" ");
  };
  return { changes: placed({}), placed, lines, voters };
}
