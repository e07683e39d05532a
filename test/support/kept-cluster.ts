/** Protections for a cluster under Miniflare, and the way to see which of them are in force. */

import { QuorateClient } from "../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { valuesToKeep } from "../../src/controller/config/kept-properties.ts";

export const PROTECTIONS = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:admin;User:ANONYMOUS",
  "delete.topic.enable": "false",
  "default.replication.factor": "2",
  "metadata.max.retention.ms": "7776000000",
};

/** The kept properties with which each voter runs, apart from those at their defaults. */
export async function protectionsOf(url: string, token: string | undefined) {
  const client = new QuorateClient({ url, token });
  // This wakes a parked cluster, and waits for its leader.
  await client.quorum.get();
  const { voters } = (await client.quorum.diagnostics()).value;
  return voters.map(({ probe }) => {
    const entries = probe?.properties?.map(({ name, value }) => [name, value]);
    return entries && valuesToKeep(Object.fromEntries(entries));
  });
}
