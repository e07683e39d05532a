/** MirrorMaker's two requests at their promised sizes, under Cloudflare's memory limit. */

import { test } from "vitest";
import { ConnectionLost, KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { APIS, type ApiName, type RequestInit } from "../../../src/protocol/apis.ts";
import { encode } from "../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../src/protocol/messages/connection.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import { activeMember } from "../../harness/side/kafka-side.ts";
import { quorumIn } from "../../harness/stock/deployed-quorum.ts";
import { createAbsentTopics, joinAbsentBroker } from "../../support/absent-broker.ts";
import { MIRRORED, mirroredAcls, mirroredConfigs } from "../../support/mirror-requests.ts";
import { untilPreferredLeads } from "../../support/preferred-leader.ts";
import { enveloped } from "../../unit/controller/kafka/requests.ts";
import { errorCounts, many } from "../../unit/controller/tenant-cluster.ts";
import { HOSTED_MEMORY_MB, underLimit } from "./under-limit.ts";

const MEMORY_MB = Number(process.env.QUORATE_MEMORY_MB ?? HOSTED_MEMORY_MB);
const AUTHORIZER = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" };
const ADMIN = Uint8Array.of(
  0,
  0,
  ...encode(defaultPrincipalData, 0, { type: "User", name: "admin" }),
);
/** Names of 40 characters, for which the docs promise these sizes. */
const TOPICS = many(MIRRORED.topics, (index) => `A.app-${index}-`.padEnd(40, "x"));

/** Sends a request as a broker forwards it, and counts the errors in its response. */
async function forward<N extends ApiName>(port: number, api: N, body: RequestInit<N>) {
  const version = APIS[api].request.maxVersion;
  const request = encodeRequest({ api, version, correlationId: 1, clientId: "mirror", body });
  const broker = await KafkaClient.open(port);
  try {
    const response = await broker.call("envelope", {
      ...enveloped(request),
      requestPrincipal: ADMIN,
    });
    const { responseData } = response;
    return errorCounts(responseData ? decodeResponse(api, version, responseData).body : response);
  } catch (error) {
    if (error instanceof ConnectionLost) return { disconnected: 1 };
    throw error;
  } finally {
    broker.close();
  }
}

test(
  "the configs of 20,000 topics and 60,000 ACLs fit into 128 MB, also if they arrive together",
  { timeout: 1_800_000 },
  (context) =>
    underLimit(context, MEMORY_MB, async ({ isolate, expect }) => {
      const quorum = await quorumIn(
        { ...isolate, abortObject: isolate.restart },
        "4.3",
        3,
        AUTHORIZER,
      );
      context.onTestFinished(() => quorum.close());
      const client = isolate.clientOf(quorum.http?.token);
      await untilPreferredLeads(client);
      const { port } = await activeMember(quorum);
      const controller = await KafkaClient.open(port);
      await joinAbsentBroker(controller, quorum.clusterId, { name: "PLAINTEXT", port: 9092 });
      await createAbsentTopics(controller, TOPICS);
      controller.close();
      const acls = mirroredAcls(TOPICS);
      const syncAcls = (from: number, to = acls.length) =>
        forward(port, "createAcls", { creations: acls.slice(from, to) });
      for (let start = 2; start < acls.length; start += 10_000)
        await syncAcls(start, start + 10_000);
      const last = TOPICS.at(-1) ?? "";
      const syncConfigs = (ms: string) =>
        forward(
          port,
          "incrementalAlterConfigs",
          mirroredConfigs(TOPICS, (topic) => (topic === last ? { "retention.ms": ms } : null)),
        );

      expect(await syncConfigs("1000")).toEqual({ NONE: MIRRORED.topics });
      expect(await syncAcls(1)).toEqual({ NONE: MIRRORED.acls - 1 });

      /** For the configs and for the ACLs, whether the last sync has taken effect. */
      const effects = async () => [
        (await client.topicConfigs.get(last, "retention.ms")).value.value === "2000",
        (await client.acls.search({ resource_name: TOPICS[0] }).all()).length === 3,
      ];
      expect(await effects()).toEqual([false, false]);

      const syncs = [() => syncConfigs("2000"), () => syncAcls(0)];
      const attempts = await Promise.all(syncs.map((sync) => sync()));
      // There may be room for only one of them. If the other one has displaced its connection, it
      // is still running, and leaves no room for a retry until it has finished.
      await expect.poll(effects, { timeout: 120_000 }).toContain(true);
      for (const [index, sync] of syncs.entries())
        if (!("NONE" in attempts[index]!)) attempts[index] = await sync();
      expect(attempts).toEqual([{ NONE: MIRRORED.topics }, { NONE: MIRRORED.acls }]);
      expect(await effects()).toEqual([true, true]);
    }),
);
