import type { QuorateClient } from "../../client/quorate-client.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";

/**
 * Any voter can win a new cluster's first election, and hands over to the preferred one about 10 s
 * later. A test that counts elections, or keeps calling one leader, must begin after that.
 */
export async function untilPreferredLeads(client: QuorateClient): Promise<void> {
  await waitUntil("the preferred voter leads", 120_000, async () => {
    const { leader_id, preferred_leader_id = leader_id } = (await client.quorum.get()).value;
    return leader_id === preferred_leader_id;
  });
}
