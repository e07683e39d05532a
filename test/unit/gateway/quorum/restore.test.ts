/**
 * What a restore over HTTP must refuse, with complete controllers. test/process/transfer has the
 * tests of the commands that send these requests.
 */

import { expect, test } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { liveClient } from "../../client/live-client.ts";
import { BOOTSTRAP_TOKEN, LiveGateway } from "../live-gateway.ts";

const source = await LiveGateway.secured(3, { controllers: [1] });
const SNAPSHOT = await snapshotOf(source);
const ID = { end_offset: SNAPSHOT.endOffset, epoch: SNAPSHOT.epoch };
const REQUIRED = { "quorate.http.authentication.required": "true" };

async function snapshotOf(gateway: LiveGateway) {
  await gateway.ask("POST", "/snapshots");
  const { snapshots } = gateway.cluster.parts(1);
  const latest = snapshots.latest!;
  return { ...latest, bytes: snapshots.read(latest, 0, latest.sizeBytes) };
}

function emptyDeployment(controllerIds = [1], bootstrapToken = BOOTSTRAP_TOKEN) {
  const options = { properties: REQUIRED, bootstrapToken };
  const gateway = new LiveGateway(5, { ...options, controllers: controllerIds });
  const registry = { wasFormatted: false };
  const { cluster } = Object.assign(gateway, { expectsStorage: () => registry.wasFormatted });
  const body = {
    ...ID,
    cluster_id: source.cluster.document.clusterId,
    size_bytes: SNAPSHOT.bytes.length,
    controllers: cluster.document.controllers.map(({ id, host, port }) => ({ id, host, port })),
  };
  const as = (token: string | null) => {
    const { backups } = liveClient(gateway, { token: token ?? undefined, maxTries: 1 }).client;
    return {
      describe: () => backups.getRestore("a"),
      upload(start = 0, end = SNAPSHOT.bytes.length, restoreId = "a", id = ID) {
        const data = Buffer.from(SNAPSHOT.bytes.subarray(start, end)).toString("base64");
        return backups.uploadPart(restoreId, start, { ...id, data });
      },
      finish: (changes = {}) => backups.finishRestore("a", { ...body, ...changes }),
    };
  };
  const formattedIds = () => cluster.ids.filter((id) => cluster.status(id).document !== null);
  return { gateway, cluster, registry, formattedIds, as, ...as(bootstrapToken) };
}

test("each step of a restore needs the bootstrap token", async () => {
  const { as, upload, formattedIds } = emptyDeployment();
  await upload();
  for (const token of [null, source.token, `${BOOTSTRAP_TOKEN}x`])
    for (const step of Object.values(as(token)))
      await expect(step()).rejects.toMatchObject({ status: 401 });
  expect(formattedIds()).toEqual([]);
});

test("parts may be repeated and may overlap, but must not leave a gap", async () => {
  const { upload, finish, formattedIds } = emptyDeployment();
  await upload(0, 100);
  await expect(upload(101)).rejects.toThrow("Parts of the snapshot are missing.");
  await upload(50, 150);
  await upload(0, 100);
  await upload(150);
  await finish();
  expect(formattedIds()).toEqual([1]);
});

test.each([
  ["restore", "b", ID],
  ["offset", "a", { ...ID, end_offset: ID.end_offset + 1 }],
  ["epoch", "a", { ...ID, epoch: ID.epoch + 1 }],
])("the parts of another %s are never mixed into an upload", async (_, restoreId, id) => {
  const { upload, finish, formattedIds } = emptyDeployment();
  await upload(0, 100);
  await expect(upload(100, 200, restoreId, id)).rejects.toThrow("are missing");
  await upload(100);
  await upload(0, SNAPSHOT.bytes.length, restoreId, id);
  await expect(finish()).rejects.toThrow("are missing");
  expect(formattedIds()).toEqual([]);
});

test("a snapshot that is cut off formats nothing", async () => {
  const { upload, finish, formattedIds } = emptyDeployment();
  await upload(0, SNAPSHOT.bytes.length - 1);
  await expect(finish({ size_bytes: SNAPSHOT.bytes.length - 1 })).rejects.toThrow(
    "Invalid snapshot",
  );
  expect(formattedIds()).toEqual([]);
});

test("a restore formats nothing with a damaged part, another size or only some controllers", async () => {
  const { gateway, upload, finish, formattedIds } = emptyDeployment([1, 2]);
  gateway.intercept = (call, request) => {
    if (request.kind === "upload-snapshot") request.part.bytes[30]! ^= 1;
    return call();
  };
  await expect(upload()).rejects.toThrow("Controller 1: Invalid snapshot");
  gateway.intercept = null;
  await upload();
  await expect(finish({ size_bytes: 1 })).rejects.toThrow("has more than 1 bytes");
  const controllers = [{ id: 1, host: "h", port: 1 }];
  await expect(finish({ controllers })).rejects.toThrow("needs all controllers");
  expect(formattedIds()).toEqual([]);
});

test("the first epoch of a restore may be that of its snapshot, but no lower", async () => {
  const { upload, finish, formattedIds } = emptyDeployment();
  const epoch = 7;
  await upload(0, SNAPSHOT.bytes.length, "a", { ...ID, epoch });
  await expect(finish({ epoch, first_epoch: 6 })).rejects.toThrow("must be at least 7");
  expect(formattedIds()).toEqual([]);
  expect((await finish({ epoch, first_epoch: 7 })).value.epoch).toBe(7);
});

test("a late part does not reach the log of a controller that has been formatted since", async () => {
  const { gateway, cluster, upload, finish } = emptyDeployment();
  await upload();
  const late = gateway.requests.find(({ kind }) => kind === "upload-snapshot") as ApiRequest;
  await finish();
  expect(cluster.api(cluster.leader(), late)).toMatchObject({
    message: "The controller is already formatted, so it cannot be restored.",
  });
  cluster.loseStorage(1);
  expect(cluster.api(1, late).kind).toBe("refused");
});

test("a repeated restore fills a minority of empty voters, unless the registry knows that it had completed", async () => {
  const { gateway, registry, upload, finish, describe } = emptyDeployment([1, 2, 3]);
  await upload();
  gateway.intercept = (call, { kind }, id) => {
    if (kind === "format" && id === 3) throw new Error("Network connection lost.");
    return call();
  };
  await expect(finish()).rejects.toThrow("The outcome is unknown");
  gateway.intercept = null;
  gateway.cluster.leader();
  expect((await describe()).value.empty_controller_ids).toEqual([3]);
  registry.wasFormatted = true;
  expect((await describe()).value.empty_controller_ids).toEqual([]);
  await finish();
  expect(gateway.cluster.status(3).document).toBeNull();
});

test("an interrupted restore continues if no leader was elected, but not if the registry knows better", async () => {
  const { gateway, registry, upload, finish, describe } = emptyDeployment([1, 2, 3]);
  await upload();
  gateway.intercept = (call, { kind }, id) => {
    if (kind === "format" && id !== 1) throw new Error("Network connection lost.");
    return call();
  };
  await expect(finish()).rejects.toThrow("The outcome is unknown");
  expect((await describe()).value.empty_controller_ids).toEqual([2, 3]);
  registry.wasFormatted = true;
  await expect(describe()).rejects.toThrow("Controllers 2, 3 have lost their storage");
});

test("once there has been a leader, a repeated restore does not fill a majority of empty voters", async () => {
  const { gateway, cluster, upload, finish, describe } = emptyDeployment([1, 2, 3]);
  await upload();
  await finish();
  const leader = cluster.leader();
  const empty = emptyDeployment([1, 2, 3]).cluster;
  gateway.intercept = (call, request, id) => (id === leader ? call() : empty.api(id, request));
  await expect(describe()).rejects.toThrow("have lost their storage, so no majority is left");
});

test("the token of a restore differs with its epoch, so a revoked token never comes back", async () => {
  const tokens = [source.token];
  for (const first_epoch of [1000, 1001]) {
    const { upload, finish } = emptyDeployment();
    await upload();
    tokens.push((await finish({ first_epoch })).value.access_token);
  }
  expect(new Set(tokens.map((token) => token?.startsWith("kr_") && token)).size).toBe(3);
});

test("a controller that restarts before it is formatted needs the snapshot again", async () => {
  const { gateway, cluster, upload, finish, formattedIds } = emptyDeployment();
  await upload();
  gateway.intercept = (call, { kind }) => {
    if (kind === "format") cluster.start(1);
    return call();
  };
  await expect(finish()).rejects.toThrow("Upload it again from position 0.");
  expect(formattedIds()).toEqual([]);
});

test("an interrupted restore is finished neither by a creation nor with another bootstrap token", async () => {
  const { gateway, cluster, upload, finish, formattedIds } = emptyDeployment([1, 2, 3]);
  await upload();
  gateway.intercept = (call, { kind }, id) => {
    if (kind === "format" && id !== 1) throw new Error("Network connection lost.");
    return call();
  };
  await expect(finish()).rejects.toThrow("The outcome is unknown");
  gateway.intercept = null;
  const { client } = liveClient(gateway, { token: BOOTSTRAP_TOKEN, maxTries: 1 });
  await expect(client.cluster.create({ first_port: 9093 })).rejects.toThrow(
    "A restore or an import was interrupted.",
  );
  const token = `${BOOTSTRAP_TOKEN}x`;
  const other = emptyDeployment([1, 2, 3], token);
  other.gateway.intercept = (_, request, id) => cluster.api(id, request);
  await expect(other.finish()).rejects.toThrow("This restore was started with a different");
  expect(formattedIds()).toEqual([1]);
});
