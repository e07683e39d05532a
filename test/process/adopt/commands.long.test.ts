/**
 * `quorate migrate revert` and `quorate controller --adopt` as processes, without Apache in
 * between.
 */

import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { hasApacheLog } from "../../../host/storage/data/metadata-directory.ts";
import { startControllers } from "../../harness/controllers.ts";
import { quorate, testFolder } from "../../support/command.ts";

test("an adopted controller warns about its open HTTP API, and refuses all clients if it requires tokens", async () => {
  const quorum = await startControllers({ folder: testFolder() });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  const client = new QuorateClient({ url: controller.baseUrl });
  const readopt = async (...args: readonly string[]) => {
    await controller.stop();
    expect(quorate(["migrate", "revert", controller.file, "--execute"])).toMatchObject({
      status: 0,
    });
    await controller.start("--adopt", ...args);
    await controller.waitFor("role-changed", { role: "leader" });
    return controller.events("configuration-warning").map(({ reason }) => reason);
  };
  await client.quorum.get();
  expect(quorate(["migrate", "revert", controller.file]).stdout).toContain("This was a dry run.");
  expect(await readopt("--override", "quorate.http.authentication.required=true")).toEqual([]);
  await expect(client.quorum.get()).rejects.toMatchObject({ status: 401 });
  expect(await readopt()).toEqual([expect.stringContaining("has full access")]);
  expect((await client.quorum.get()).value.leader_id).toBe(1);
});

test("an HTTP port that is in use leaves the directory to Apache", async () => {
  const quorum = await startControllers({ folder: testFolder() });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  await controller.waitFor("role-changed", { role: "leader" });
  await controller.stop();
  expect(quorate(["migrate", "revert", controller.file, "--execute"])).toMatchObject({
    status: 0,
    stderr: "",
  });
  const other = createServer().listen(controller.httpPort, "127.0.0.1");
  onTestFinished(() => void other.close());
  await once(other, "listening");
  await expect(controller.start("--adopt")).rejects.toThrow(
    /the port is in use.*Nothing was changed/,
  );
  expect(hasApacheLog(controller.directory)).toBe(true);
});
