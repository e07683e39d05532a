/** The current build takes over the storage of a deployment that a revision without a registry has created. */

import { expect, test } from "vitest";
import { bundleRevision, revisionThatAdded } from "../../../harness/previous-build.ts";
import { QuorateClient } from "../../../src/client/quorate-client.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { voterCommands } from "../../support/voter-changes.ts";
import { execute, kafkaDirectory } from "../transfer/kafka-files.ts";

async function contentOf(client: QuorateClient) {
  const topics = await client.topics.list().all();
  return {
    topics: topics.map(({ topic_name, topic_id, partitions_count }) => [
      topic_name,
      topic_id,
      partitions_count,
    ]),
    tokens: (await client.accessTokens.list().all()).map(({ token_id }) => token_id),
    voters: await voterCommands(client).voters(),
  };
}

test.for(["src/controller/parking", "workers/registry"])(
  "the cluster of the last build without %s keeps its metadata, tokens, voters and backups",
  async (folder, { skip }) => {
    const revision = revisionThatAdded(folder) ?? skip("the clone lacks the history");
    const script = bundleRevision(`${revision}^`);
    const earlier = await deploy({ script, hasRegistry: false });
    const accept = ["unverified", "source-running", "unprotected"] as const;
    const { token } = await execute(kafkaDirectory(1), { client: earlier.owner, accept });
    const clientAt = (url: string) => new QuorateClient({ url, token: token ?? "" });
    const admin = clientAt(earlier.url);
    await voterCommands(admin).changes.replace(1, 4);
    await (
      await fetch(`${earlier.url}/cdn-cgi/local/scheduled?time=${Date.UTC(2027, 0, 1)}`)
    ).text();
    await expect
      .poll(() => earlier.lines.some(({ event }) => event === "backup-stored"))
      .toBe(true);
    await admin.accessTokens.create({ principal: "User:bob" });
    const before = await contentOf(admin);
    expect(before.topics).not.toEqual([]);
    await earlier.close();

    const vars = { CONTROLLER_PROPERTIES: { "quorate.park.idle.ms": "1500" } };
    const { url, owner, create, lines, miniflare } = await deploy({ folder: earlier.folder, vars });
    const client = clientAt(url);
    expect(await contentOf(client)).toEqual(before);
    await create("other");
    expect((await owner.registry.get("default")).value.controller_ids).toEqual([2, 3, 4]);
    await (await fetch(`${url}/cdn-cgi/local/scheduled?time=${Date.UTC(2027, 0, 2)}`)).text();
    const bucket = (await miniflare.getR2Bucket("BACKUPS")) as unknown as R2Bucket;
    const prefix = `${await client.cluster.id()}/`;
    await expect.poll(async () => (await bucket.list({ prefix })).objects.length).toBe(2);

    await owner.registry.delete("default");
    await expect(client.caller()).rejects.toMatchObject({ status: 404 });
    await owner.registry.undelete("default");
    expect(await contentOf(client)).toEqual(before);
    await voterCommands(client).changes.replace(2, 5);
    const parkedIds = () =>
      lines.filter(({ event, cluster }) => event === "parked" && cluster === "default");
    await expect
      .poll(() => parkedIds().some(({ controllerId }) => controllerId === 5), { timeout: 60_000 })
      .toBe(true);
    expect(await contentOf(client)).toEqual({ ...before, voters: "3:2 4:3 5:0" });
  },
);
