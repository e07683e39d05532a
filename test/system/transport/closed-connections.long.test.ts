/** A controller whose peers refuse it tries again for ever. */

import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

const ATTEMPTS = 100;
/**
 * The attempts that can run at the same time, each with two sockets, and a margin for the other
 * work of the host.
 */
const MAX_FURTHER_FILES = 30;

test("failed attempts to connect leave no sockets open", async () => {
  const quorum = await formatControllers({ folder: testFolder(), ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const [controller, ...peers] = quorum.controllers;
  await controller.start();
  const openFiles: number[] = [];
  const done = Promise.withResolvers<void>();
  for (const { port } of peers) {
    const server = createServer((socket) => {
      socket.destroy();
      if (openFiles.length === ATTEMPTS) done.resolve();
      else openFiles.push(readdirSync(`/proc/${controller.pid}/fd`).length);
    });
    await once(server.listen(port, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
  }
  await done.promise;
  expect(Math.max(...openFiles) - Math.min(...openFiles)).toBeLessThanOrEqual(MAX_FURTHER_FILES);
}, 600_000);
