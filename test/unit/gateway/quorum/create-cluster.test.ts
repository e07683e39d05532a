/**
 * Creating the cluster: all controllers get the same format document, and an interrupted creation
 * can be finished.
 */

import { beforeEach, expect, test } from "vitest";
import { isUuid } from "../../../../src/base/uuid.ts";
import { RECOVERING } from "../../../../src/controller/call-data/controller-facts.ts";
import type { FormatDocument } from "../../../../src/controller/call-data/format-document.ts";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { resolveLevels } from "../../../../src/controller/node/formatting.ts";
import { createApp } from "../../../../workers/gateway/app.ts";
import type { ControllerTransport } from "../../../../workers/gateway/quorum/controller-transport.ts";
import { isStorageLost } from "../../../../workers/gateway/quorum/lost-storage.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";

/** Controllers that support only formatting. */
class Formattable implements ControllerTransport {
  readonly documents = new Map<number, FormatDocument | null>();
  /** The controllers whose replies are lost, before or after they have applied the request. */
  readonly lost = new Map<number, "before" | "after">();

  constructor(ids: readonly number[]) {
    for (const id of ids) this.documents.set(id, null);
  }

  ids(): readonly number[] {
    return [...this.documents.keys()];
  }

  async call(id: number, request: ApiRequest): Promise<ApiReply> {
    const lost = request.kind === "format" ? this.lost.get(id) : undefined;
    if (lost === "before") throw new Error("lost");
    const reply = this.#reply(id, request);
    if (lost === "after") throw new Error("lost");
    return reply;
  }

  #reply(id: number, request: ApiRequest): ApiReply {
    const document = this.documents.get(id) ?? null;
    switch (request.kind) {
      case "status":
        return {
          kind: "status",
          status: { ...STATUS, controllerId: id, document, voters: document?.controllers ?? [] },
        };
      case "resolve-format":
        return resolveLevels(request, new Map());
      case "format": {
        const already = JSON.stringify(document) === JSON.stringify(request.document);
        if (document !== null && !already) {
          const message = `Controller ${id} is already formatted for cluster ${document.clusterId}.`;
          return { kind: "refused", error: "INVALID_REQUEST", message };
        }
        this.documents.set(id, structuredClone(request.document));
        return { kind: "formatted", already };
      }
      default:
        return document === null
          ? { kind: "not-formatted" }
          : { kind: "not-controller", leaderId: -1, epoch: 0 };
    }
  }
}

const STATUS = {
  faults: [],
  isVoter: true,
  isCaughtUp: true,
  role: "unattached",
  leaderId: -1,
  epoch: 0,
  highWatermark: -1,
  logEndOffset: 0,
};

const PATH = "/kafka/v3/clusters";
const CONTROLLERS = [1, 2, 3].map((id) => ({ id, host: "127.0.0.1", port: 9090 + id }));

let transport: Formattable;
let app: ReturnType<typeof createApp>;

beforeEach(() => {
  transport = new Formattable([1, 2, 3]);
  const timers = new VirtualTimers();
  const accessOf = () => ({
    isRequired: false,
    bootstrapToken: null,
    addressHeader: null,
  });
  app = createApp(() => transport, { waitUntil: () => {}, timers, accessOf, writeLine: () => {} });
});

async function create(body: object): Promise<{ status: number; body: Record<string, never> }> {
  const response = await app.request(PATH, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  return { status: response.status, body: (await response.json()) as Record<string, never> };
}

function clusterIds(): (string | null)[] {
  return [...transport.documents.values()].map((document) => document?.clusterId ?? null);
}

test("creating the cluster formats every controller with the same document", async () => {
  const response = await app.request(PATH, {
    method: "POST",
    headers: { "Content-Type": "application/json; charset=utf-8" },
    body: JSON.stringify({ controllers: CONTROLLERS.toReversed() }),
  });
  expect(response.status).toBe(201);
  const document = transport.documents.get(1);
  expect(transport.documents.get(2)).toEqual(document);
  expect(transport.documents.get(3)).toEqual(document);
  const clusterId = document?.clusterId ?? "";
  const directoryIds = document?.controllers.map(({ directoryId }) => directoryId) ?? [];
  for (const id of [clusterId, ...directoryIds]) expect(isUuid(id)).toBe(true);
  expect(new Set([clusterId, ...directoryIds]).size).toBe(4);
  const self = `http://localhost/kafka/v3/clusters/${clusterId}`;
  expect(response.headers.get("Location")).toBe(self);
  expect(await response.json()).toEqual({
    kind: "KafkaCluster",
    metadata: { self, resource_name: `crn:///kafka=${clusterId}` },
    warnings: [expect.stringContaining("min.insync.replicas=2")],
    cluster_id: clusterId,
    voters: CONTROLLERS.map(({ id, host, port }, index) => ({
      controller_id: id,
      directory_id: directoryIds[index],
      host,
      port,
    })),
    features: {
      "metadata.version": 25,
      "eligible.leader.replicas.version": 1,
      "group.version": 1,
      "transaction.version": 2,
    },
  });
});

test.each([
  [{ release: "3.9" }, 21],
  [{ metadata_version: 26 }, 26],
  [{ metadata_version: "4.1-IV0" }, 26],
  [{ features: { "metadata.version": 24 } }, 24],
])("a cluster created with %j has metadata.version %i", async (levels, expected) => {
  expect((await create({ ...levels, controllers: CONTROLLERS })).status).toBe(201);
  expect(transport.documents.get(1)?.metadataVersion).toBe(expected);
});

test.each([
  [{ release: "2.8" }, "Cannot format with release 2.8"],
  [{ features: { "no.such": 1 } }, "Cannot format with feature no.such"],
  [{ release: "4.0", metadata_version: 25 }, "release and metadata_version are mutually exclusive"],
  [{ cluster_id: "\ud800" }, "must be well-formed Unicode"],
  [{ controllers: [{ id: 1, host: "a b", port: 1 }] }, "must be a host name or an IP address"],
  [{ controllers: [...CONTROLLERS, { id: 4, host: "a", port: 1 }] }, "Unknown controller id 4"],
  [{ controllers: [CONTROLLERS[0], CONTROLLERS[0]] }, "must not have duplicate controller ids"],
])("a create request with %j is refused and formats no controller", async (given, message) => {
  const { status, body } = await create({ controllers: CONTROLLERS, ...given });
  expect(status).toBe(400);
  expect(body.message).toContain(message);
  expect(clusterIds()).toEqual([null, null, null]);
});

test("creating a second cluster gets 409 with the id of the existing one", async () => {
  const clusterId = String((await create({ controllers: CONTROLLERS })).body.cluster_id);
  for (const again of [CONTROLLERS, CONTROLLERS.slice(0, 1)]) {
    const { status, body } = await create({ controllers: again });
    expect(status).toBe(409);
    expect(body).toEqual({
      error_code: 409,
      message: `A cluster already exists: ${clusterId}. Nothing was changed.`,
    });
  }
  expect(clusterIds()).toEqual([clusterId, clusterId, clusterId]);
});

test.each(["before", "after"] as const)(
  "a create request whose last controller failed %s it was formatted is finished by the next one",
  async (when) => {
    transport.lost.set(3, when);
    const first = await create({ controllers: CONTROLLERS });
    const clusterId = clusterIds()[0];
    expect(first.status).toBe(503);
    expect(first.body.message).toContain(`finish creating cluster ${clusterId}`);
    transport.lost.clear();
    const second = await create({ controllers: CONTROLLERS });
    if (when === "before") expect(second).toMatchObject({ status: 201 });
    else expect(second).toMatchObject({ status: 409 });
    expect(clusterIds()).toEqual([clusterId, clusterId, clusterId]);
    expect(transport.documents.get(3)).toEqual(transport.documents.get(1));
  },
);

test("a partially created cluster is not listed and cannot be finished by a different request", async () => {
  transport.lost.set(2, "before").set(3, "before");
  await create({ controllers: CONTROLLERS, release: "4.0" });
  transport.lost.clear();
  const clusterId = clusterIds()[0];
  for (const other of [
    { controllers: CONTROLLERS.slice(0, 2) },
    { controllers: CONTROLLERS.map((controller) => ({ ...controller, port: 1 })) },
    { controllers: CONTROLLERS, cluster_id: "anotherClusterAAAAAAAA" },
    { controllers: CONTROLLERS, release: "4.1" },
  ]) {
    const { status, body } = await create(other);
    expect(status).toBe(409);
    expect(body.message).toContain(`Cluster ${clusterId} is partially created.`);
  }
  expect(clusterIds()).toEqual([clusterId, null, null]);
  const list = await app.request(PATH);
  expect(await list.json()).toMatchObject({ kind: "KafkaClusterList", data: [] });
  expect((await create({ controllers: CONTROLLERS, release: "4.0" })).status).toBe(201);
});

test("of two concurrent create requests one formats every controller", async () => {
  const answers = await Promise.all([
    create({ controllers: CONTROLLERS }),
    create({ controllers: CONTROLLERS }),
  ]);
  expect(answers.map(({ status }) => status).sort()).toEqual([201, 409]);
  expect(new Set(clusterIds()).size).toBe(1);
});

test("the cluster is not created while a controller is unreachable", async () => {
  const call = transport.call.bind(transport);
  transport.call = (id, request) =>
    id === 2 ? Promise.reject(new Error("lost")) : call(id, request);
  const { status, body } = await create({ controllers: CONTROLLERS });
  expect(status).toBe(503);
  expect(body).toEqual({
    error_code: 50003,
    message: "Controller 2 does not respond. Nothing was changed.",
  });
  expect(clusterIds()).toEqual([null, null, null]);
});

const LOST = "The cluster has lost the storage of all its controllers.";

test.each([
  ["is empty too", "unattached", 409, LOST],
  ["repairs its storage", RECOVERING, 409, "its controller 2 recovers from damaged storage"],
  ["does not reply", null, 503, "Controller 2 does not respond."],
])(
  "an existing cluster is reported as lost only if all its controllers are empty: two are, and the third %s",
  async (_, role, status, message) => {
    Object.assign(transport, { expectsStorage: () => true });
    const call = transport.call.bind(transport);
    transport.call = async (id, request) => {
      if (id !== 2) return call(id, request);
      if (role === null) throw new Error("Network connection lost.");
      const empty = { ...STATUS, controllerId: id, document: null, voters: [] };
      return { kind: "status", status: { ...empty, role } };
    };
    expect(await create({ controllers: CONTROLLERS })).toMatchObject({
      status,
      body: { message: expect.stringContaining(message) },
    });
    expect(await isStorageLost(transport, new VirtualTimers())).toBe(message === LOST);
    expect(clusterIds()).toEqual([null, null, null]);
  },
);
