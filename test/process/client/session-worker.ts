/**
 * A Worker that takes a broker through its life within one request, and responds with the leaders
 * that it has seen.
 */

import { BrokerSession, QuorateClient } from "../../../client/quorate-client.ts";

export default {
  async fetch(request: Request): Promise<Response> {
    const client = new QuorateClient((await request.json()) as { url: string; token: string });
    const leaderIds: number[] = [];
    const session = new BrokerSession(client, {
      brokerId: 101,
      listeners: [{ name: "HTTP", host: "worker", port: 443 }],
      store: { read: () => null, write: () => undefined },
      onReplica: ({ leaderId }) => leaderIds.push(leaderId),
      onRemoved: () => undefined,
      heartbeatIntervalMs: 200,
      onError: () => undefined,
    });
    await session.start();
    while (!session.usesSocket) await scheduler.wait(20);
    const { offset } = await client.topics.create({ topic_name: "orders" });
    await session.cache.waitFor(offset ?? 0);
    await session.shutDown(() => undefined);
    await session.ended();
    return Response.json([...new Set(leaderIds)]);
  },
};
