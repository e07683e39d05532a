/** The distances that every system of the benchmark `regions` gets. */

import { PacketDelay } from "../../harness/network/packet-delay.ts";
import { HOSTED } from "../../harness/production/conditions.ts";
import { createMachines, type Machines } from "../network/machines.ts";

/** Half the round trip between two places, such as "0-1". 0 is the brokers, and 1 to 3 a member. */
export const ONE_WAY_MS = HOSTED.oneWayMs;

/** Machines for the brokers and three members, whose packets take these times. */
export async function createDistantMachines(folder: string): Promise<Machines> {
  const machines = await createMachines(folder, 0);
  const places = [machines.client, ...machines.servers];
  for (const [pair, oneWayMs] of Object.entries(ONE_WAY_MS)) {
    const ends = pair.split("-").map((place) => places[Number(place)]!);
    const delay = await PacketDelay.start(machines.network, ends, folder);
    await delay.setRoundTrip(2 * oneWayMs);
  }
  return machines;
}
