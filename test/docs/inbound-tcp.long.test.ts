/** The commands of docs/operating/inbound-tcp.md under Wrangler, in both layouts. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { call } from "../../host/network/dialer/handshake.ts";
import { logIn } from "../process/clusters/tcp-client.ts";
import { quorate } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { OFFLINE, project, serve } from "./wrangler-project.ts";

const WORKERS = ["gateway", "controller-1"].map((name) => `.wrangler/workers/quorate-${name}.json`);

test.each([
  ["one Worker", ["wrangler.toml"]],
  ["separate Workers", WORKERS],
])(
  "the TCP port of %s leads to a cluster that was created with its address",
  async (_, configs) => {
    const cwd = project(1);
    const port = await freeTriple();
    const path = join(cwd, "wrangler.toml");
    const enabled = `[[connect]]\nprotocol = "tcp"\nport = ${port}`;
    writeFileSync(path, readFileSync(path, "utf8").replace(/# \[\[connect\]\]\n.*\n.*/, enabled));
    if (configs === WORKERS) quorate(["deploy", "init", "--dry-run"], { cwd, env: OFFLINE });
    const { url, bootstrapToken } = await serve(cwd, configs);
    const env = { QUORATE_URL: url, BOOTSTRAP_TOKEN: bootstrapToken };
    const address = ["--kafka-host", "kafka.example.com", "--kafka-port", `${port}`];
    const created = quorate(["cluster", "create", "staging", ...address], { env });
    expect(created.stderr).toMatch(/^Cluster staging has the id .*\nKeep the access token .*$/);
    const { stdout: token } = quorate(
      ["token", "create", "--cluster", "staging", "--principal", "Broker:tcp"],
      {
        env: { ...env, QUORATE_TOKEN: created.stdout },
      },
    );
    const { socket } = await logIn(port, "staging", token);
    const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
    const { nodes } = await call(socket, "describeQuorum", 2, { topics });
    expect(nodes).toMatchObject([{ nodeId: 1, listeners: [{ host: "kafka.example.com", port }] }]);
  },
  300_000,
);
