/**
 * Follows `--jurisdiction` and `--regions` of `quorate cluster create` through the gateway to the
 * stubs of the controllers. A local workerd implements neither, so the bindings are imitated.
 */

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { serve } from "@hono/node-server";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { addClusterCommands } from "../../../cli/deploy/cluster-commands.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { ClusterRecord, RegistryChange } from "../../../workers/bindings/cluster-record.ts";
import { controllerIdOfName } from "../../../workers/bindings/controller-stub.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { createFetchHandler } from "../../../workers/gateway/entry/serve.ts";
import { decideChange } from "../../../workers/gateway/registry/decide-change.ts";
import { Cluster } from "../../harness/controller/cluster.ts";

const BOOTSTRAP_TOKEN = "a-bootstrap-token-that-nobody-guesses";
const gateway = createFetchHandler(() => null, { hasRegistry: true, waitUntil: () => {} });

/** Serves a deployment that has default regions. `locations` records the stubs that it uses. */
async function deploy() {
  const cluster = new Cluster({ seed: 11, controllers: [1, 2, 3] });
  const locations = new Set<string>();
  const namespaceIn = (jurisdiction: string) => ({
    jurisdiction: namespaceIn,
    getByName(name: string, { locationHint = "any region" }) {
      const id = controllerIdOfName(name);
      locations.add(`${id}: ${jurisdiction}, ${locationHint}`);
      const api = async (request: ApiRequest) => {
        cluster.run(1000);
        return cluster.api(id, request);
      };
      return { api, reads: (requests: ApiRequest[]) => Promise.all(requests.map(api)) };
    },
  });
  let record: ClusterRecord | null = null;
  const registry = {
    lookUp: async () => ({ names: [], record, version: 0 }),
    async change(name: string, change: RegistryChange) {
      const decided = decideChange(record, change, { env, name, nowMs: 0, newKey: "key" });
      if (!("status" in decided)) record = decided;
      return decided;
    },
  };
  const env = {
    BOOTSTRAP_TOKEN,
    CONTROLLER_IDS: "1,2,3",
    CONTROLLER_LOCATIONS: "wnam,enam,sam",
    CONTROLLER: namespaceIn("anywhere"),
    REGISTRY: { getByName: () => registry },
  } as unknown as Env;
  const fetch = async (request: Request) => {
    const { url, method, headers } = request;
    const body = (await request.text()) || null;
    return gateway(new Request(url, { method, headers, body }), env, {} as ExecutionContext);
  };
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false });
  onTestFinished(() => void server.close());
  await once(server, "listening");
  vi.stubEnv("QUORATE_URL", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return locations;
}

async function create(options: string): Promise<void> {
  vi.stubEnv("BOOTSTRAP_TOKEN", BOOTSTRAP_TOKEN);
  for (const method of ["log", "error"] as const) vi.spyOn(console, method).mockReturnValue();
  onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
  const program = new Command();
  addClusterCommands(program);
  const line = `cluster create orders ${options}`;
  await program.parseAsync(line.split(" "), { from: "user" });
}

test.each([
  ["--regions weur,apac", ["1: anywhere, weur", "2: anywhere, apac", "3: anywhere, weur"]],
  // The default regions of the deployment are outside of this jurisdiction.
  ["--jurisdiction eu", ["1: eu, weur", "2: eu, eeur", "3: eu, weur"]],
  ["--jurisdiction us", ["1: us, enam", "2: us, wnam", "3: us, enam"]],
  ["--jurisdiction eu --regions eeur,weur", ["1: eu, eeur", "2: eu, weur", "3: eu, eeur"]],
])("%s decides where each controller is created", async (options, expected) => {
  const locations = await deploy();
  await create(options);
  expect([...locations].sort()).toEqual(expected);
});

test.each([
  ["--jurisdiction mars", "must be one of eu, us, fedramp"],
  ["--regions weur,mars", "must be one of wnam, enam"],
])("%s is refused before any controller is created", async (options, message) => {
  const locations = await deploy();
  await expect(create(options)).rejects.toThrow(message);
  expect([...locations]).toEqual([]);
});

test.each(["--size 3", "--empty"])("with %s, the command prints the regions", async (options) => {
  await deploy();
  await create(options);
  expect(vi.spyOn(console, "error")).toHaveBeenCalledWith(
    "The controllers are in wnam, enam, sam. If your brokers are far from wnam, create a cluster with --regions instead.",
  );
});

test("an existing cluster cannot be moved to a jurisdiction by creating it again", async () => {
  await deploy();
  await create("--empty");
  await expect(create("--jurisdiction eu")).rejects.toThrow("exists with other settings");
});
