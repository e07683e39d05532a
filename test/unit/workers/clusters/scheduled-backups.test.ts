/** Which backups the Cron Trigger stores and keeps, in a deployment of several clusters. */

import { expect, onTestFinished, test, vi } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { ClusterRecord } from "../../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { storeBackups } from "../../../../workers/gateway/entry/scheduled-backup.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { MemoryBucket } from "../../../support/memory-bucket.ts";
import { muteLog } from "../object-state.ts";
import { registered } from "./records.ts";

const formatted = (name: string) => ({
  ...registered(name, { controllerIds: [1] }),
  isUnformatted: false,
});

/**
 * One controller stands in for all clusters, and each cluster keeps two backups. The bucket stores
 * no metadata, so no run is skipped as unchanged.
 */
function deploy(records: readonly ClusterRecord[]) {
  muteLog();
  // The bucket does not read what it stores, so the stream must have room for all of it.
  const room = { highWaterMark: Number.POSITIVE_INFINITY };
  vi.stubGlobal("FixedLengthStream", TransformStream.bind(null, {}, {}, room));
  onTestFinished(() => void vi.unstubAllGlobals());
  const cluster = new Cluster({ seed: 3, controllers: 1 });
  cluster.format();
  async function api(request: ApiRequest) {
    cluster.run(1);
    return cluster.api(1, request);
  }
  const reads = (requests: readonly ApiRequest[]) => Promise.all(requests.map(api));
  const bucket = new MemoryBucket();
  const env = {
    BACKUPS: bucket,
    BACKUP_COUNT: "2",
    CONTROLLER: { getByName: () => ({ api, reads }) },
    REGISTRY: { getByName: () => ({ list: async () => records }) },
  } as unknown as Env;
  const run = (hour: number) =>
    storeBackups({ scheduledTime: hour * 3_600_000 } as ScheduledController, env, () => {});
  /** Each backup as its cluster's name and its hour. */
  const stored = () =>
    [...bucket.uploadedMs.keys()].map((key) => key.replace(/@.*T0(\d).*/, "$1")).sort();
  return { bucket, run, stored };
}

test("each cluster keeps its own newest backups, even if a run is repeated", async () => {
  const { run, stored } = deploy(["a", "b"].map(formatted));
  for (const hour of [1, 2, 3, 3]) await run(hour);
  expect(stored()).toEqual(["a2", "a3", "b2", "b3"]);
});

test("failed uploads delete no older backup, and do not end the run for the remaining clusters", async () => {
  // The run backs up four clusters at a time.
  const names = ["a", "b", "c", "d", "e"];
  const { bucket, run, stored } = deploy(names.map(formatted));
  for (const hour of [1, 2]) await run(hour);
  const put = vi.spyOn(bucket, "put").mockRejectedValue(new Error("refused"));
  await expect(run(3)).rejects.toThrow("refused");
  expect(put).toHaveBeenCalledTimes(5);
  expect(stored()).toEqual(names.flatMap((name) => [`${name}1`, `${name}2`]));
});

test("a deleted cluster is left out of the run", async () => {
  const { run, stored } = deploy([{ ...formatted("a"), state: "deleted" }, formatted("b")]);
  await run(1);
  expect(stored()).toEqual(["b1"]);
});
