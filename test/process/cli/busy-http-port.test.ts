/** A controller whose HTTP port belongs to another program. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { openListener } from "../../harness/network/open-listener.ts";
import { quorate, testFolder } from "../../support/command.ts";

test("a controller whose HTTP port is in use names the property that moves it", async () => {
  const [[port], taken] = [await freePorts(1), await openListener()];
  const env = {
    KAFKA_LIBS: undefined,
    KAFKA_PROCESS_ROLES: "controller",
    KAFKA_NODE_ID: "1",
    KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    KAFKA_LISTENERS: `CONTROLLER://127.0.0.1:${port}`,
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@127.0.0.1:${port}`,
    KAFKA_LOG_DIRS: join(testFolder(), "data"),
    KAFKA_QUORATE_HTTP_LISTENER: `http://127.0.0.1:${taken.port}`,
  };
  const { status, stderr } = quorate(["container"], { env });
  expect([status, stderr]).toEqual([
    1,
    `Cannot open the listener HTTP at 127.0.0.1:${taken.port}: the port is in use. To give the HTTP API another address, set quorate.http.listener, or in a container KAFKA_QUORATE_HTTP_LISTENER.`,
  ]);
});
