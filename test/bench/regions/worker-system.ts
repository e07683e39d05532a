/** The Worker on the imitation of Cloudflare, with calls to its HTTP API. */

import { waitUntil } from "../../harness/kafka/deadline.ts";
import { startPlatform } from "../../harness/production/platform.ts";
import { ON_PLATFORM } from "../../harness/sample.ts";
import { LONG_SESSIONS } from "../broker-calls/calls.ts";
import { httpControllers } from "../broker-calls/http-calls.ts";
import { ONE_WAY_MS } from "./distances.ts";
import type { StartSystem } from "./system.ts";

const SETTLE_TIMEOUT_MS = 60_000;

export const startWorker: StartSystem = async (cleanup) => {
  const platform = await startPlatform({ properties: LONG_SESSIONS });
  cleanup.defer(() => platform.close());
  // Like the other systems, it waits only for the disk of this machine.
  await platform.setConditions({ oneWayMs: ONE_WAY_MS, flushMs: 0 });
  const { value: cluster } = await platform.owner.cluster.create({});
  const { cluster_id: clusterId, access_token: token = "" } = cluster;
  const client = platform.clientOf(token);
  const clusterUrl = new URL(`/kafka/v3/clusters/${clusterId}`, platform.url);
  return {
    side: ON_PLATFORM,
    controllers: cleanup.use(httpControllers(() => ({ clusterUrl, token }))),
    hasPreference: true,
    async settledLeader() {
      let leaderId = 0;
      const isLevel = async (): Promise<boolean> => {
        const { value: quorum } = await client.quorum.get();
        leaderId = quorum.leader_id;
        return quorum.voters.every((voter) => voter.log_end_offset >= quorum.high_watermark);
      };
      const what = "the controllers of the Worker have caught up";
      await waitUntil(what, SETTLE_TIMEOUT_MS, () => isLevel().catch(() => false));
      return leaderId - 1;
    },
    // Cloudflare gives an object no notice either.
    restart: (member) => platform.abortObject(member + 1),
  };
};
