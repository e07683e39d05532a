/** Every kind of caller outlasts each fault of the network between it and a deployment. */

import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { waitForQuorum } from "../../../cli/bridge/bridge-command.ts";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { gatewayClient } from "../../../host/network/outbound/gateway-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import { startIdleSession } from "../../harness/idle-session.ts";
import { type Fault, FaultyFront } from "./faulty-front.ts";
import { responseAt } from "./kafka-response.ts";

const FAULTS: Fault[] = ["silence", "reset", 200, 302, 401, 403, 404, 429, 500, 502, 520, 524];
const PATIENCE = { timeout: 120_000, interval: 20 };

interface Trial {
  readonly fault: Fault;
  readonly front: FaultyFront;
  /** Behind the front. */
  readonly client: QuorateClient;
  /** Unique, for a broker or a topic. */
  readonly id: number;
  readonly signal: AbortSignal;
}

const ended = new AbortController();
const ignore = (): void => undefined;
let deployment: Deployment;
let token: string;
let direct: QuorateClient;

beforeAll(async () => {
  const properties = { "broker.session.timeout.ms": "600000" };
  deployment = await deploy({ controllerCount: 1, properties });
  token = await deployment.createCluster();
  direct = new QuorateClient({ url: deployment.url, token });
  await startIdleSession(direct, { brokerId: 99, signal: ended.signal, onError: ignore });
});

afterAll(async () => {
  ended.abort();
  await deployment.close();
});

const createTopic = (client: QuorateClient, id: number) =>
  client.topics.create({ topic_name: `t${id}`, replication_factor: 1 });
const untilFailed = ({ failed }: FaultyFront) => vi.waitUntil(() => failed.length > 0, PATIENCE);

const CALLERS: Record<string, (trial: Trial) => Promise<void>> = {
  async "the first read"({ fault, front, client }) {
    front.fail(fault);
    expect((await client.caller()).value.principal).toBe("User:admin");
  },
  async "a change"({ fault, front, client, id }) {
    front.fail(fault, /^POST/);
    expect((await createTopic(client, id)).value.topic_name).toBe(`t${id}`);
  },
  async "a change of the command"({ fault, front, id }) {
    front.fail(fault, /^POST/);
    const { value } = await createTopic(gatewayClient({ url: front.url, token }), id);
    expect(value.topic_name).toBe(`t${id}`);
  },
  async "a feed that reconnects"({ fault, front, client, id, signal }) {
    const feed = client.log.feed({ from: 0, signal });
    await feed.next();
    front.fail(fault, /feed/);
    front.cut();
    const offset = (await createTopic(direct, id)).offset!;
    let expected = 1;
    while (expected <= offset) expect((await feed.next()).value?.offset).toBe(expected++);
  },
  async "the start of a cache"({ fault, front, client, signal }) {
    front.fail(fault, /updates/);
    await new MetadataCache(client, { signal }).start();
  },
  async "a waiting watch"({ fault, front, client, id, signal }) {
    front.fail(fault, /wait_ms=[1-9]/);
    const watch = client.log.watch({ topics: [`t${id}`], signal });
    const created = untilFailed(front).then(() => createTopic(direct, id));
    for await (const { events } of watch) if (JSON.stringify(events).includes(`"t${id}"`)) break;
    await created;
  },
  async "the start of a session"({ fault, front, client, id, signal }) {
    front.fail(fault, /^(POST|PUT)/);
    await startIdleSession(client, { brokerId: id, signal, onError: ignore });
  },
  async "the socket of a session"({ fault, front, client, id, signal }) {
    front.fail(fault, /upgrade: websocket/i);
    const options = { brokerId: id, signal, onError: ignore, heartbeatIntervalMs: 300 };
    const session = await startIdleSession(client, options);
    await vi.waitUntil(() => session.usesSocket, PATIENCE);
  },
  async "the start of a bridge"({ fault, front }) {
    front.fail(fault, /quorum/);
    const client = gatewayClient({ url: front.url, token, maxTries: 1 });
    expect((await waitForQuorum(client, ignore, 0)).leader_id).toBe(1);
  },
  async "a connection of a bridge"({ fault, front, signal }) {
    const [port = 0] = await freePorts(1);
    const onTokenLost = vi.fn();
    const ports = new Map([[1, port]]);
    const bridge = await startBridge({ url: front.url, token, ports, print: ignore, onTokenLost });
    signal.addEventListener("abort", bridge.close);
    front.fail(fault);
    expect(await responseAt(port)).toBe(null);
    await vi.waitUntil(() => responseAt(port), PATIENCE);
    expect(onTokenLost).not.toHaveBeenCalled();
  },
};

const CASES = FAULTS.flatMap((fault) => Object.keys(CALLERS).map((caller) => ({ caller, fault })));

// The ten cases of silence wait for timeouts, and the others run beside them.
vi.setConfig({ maxConcurrency: 14 });

test.concurrent.for(CASES)(
  "$caller outlasts $fault, and closes that connection",
  async (row, context) => {
    const finished = new AbortController();
    context.onTestFinished(() => finished.abort());
    const { signal } = finished;
    const front = await FaultyFront.start(deployment.url, signal);
    const client = new QuorateClient({ url: front.url, token });
    await CALLERS[row.caller]!({ ...row, front, client, signal, id: 100 + CASES.indexOf(row) });
    expect(await Promise.all(front.failed)).toHaveLength(1);
  },
);

test.for(FAULTS.filter((fault) => fault !== 429 && fault !== "silence"))(
  "a change without a key is not repeated after %s",
  async (fault) => {
    const front = await FaultyFront.start(deployment.url, ended.signal);
    front.fail(fault, /^POST/);
    const { accessTokens } = new QuorateClient({ url: front.url, token });
    await expect(accessTokens.create({ principal: "User:a" })).rejects.toMatchObject({
      errorCode: null,
    });
  },
);

test.concurrent.for([
  ["client", (url: string) => new QuorateClient({ url, token })],
  ["command", (url: string) => gatewayClient({ url, token })],
] as const)("a retry of the %s uses none of its other silent connections", async ([, clientOf]) => {
  const front = await FaultyFront.start(deployment.url, ended.signal);
  const client = clientOf(front.url);
  await Promise.all(Array.from({ length: 20 }, () => client.caller()));
  front.silence();
  const { value } = await client.caller({ tryTimeoutMs: 3000, maxTries: 5 });
  expect(value.principal).toBe("User:admin");
});
