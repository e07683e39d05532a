/** The commands say when an answer is old, filtered or cut, and drop none of their input. */

import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { logLines, recentEventLines } from "../../../cli/inspection/log.ts";
import { statusScreens } from "../../../cli/inspection/status-screens.ts";
import { createProgram } from "../../../cli/program.ts";
import { liveClient } from "./live-client.ts";
import { RestartCluster } from "./restart-cluster.ts";

let live: RestartCluster;

beforeEach(async () => {
  live = await RestartCluster.start();
});

/** The sentences of `quorate log`, without offsets, times and authors. */
async function logged(options: string): Promise<string[]> {
  const [, ...lines] = await live.command(`log ${options}`);
  return lines.map((line) => String(line).replace(/^\S+ \S+ |, by .*/g, ""));
}

async function newestOffset(): Promise<number> {
  return (await live.client.log.batch()).value.last_offset;
}

test("status --watch marks its screen as old while the cluster does not answer", async () => {
  let answering = Promise.withResolvers<void>();
  answering.resolve();
  const { client } = liveClient(live.gateway, {
    fetch: (url, init) => answering.promise.then(() => live.gateway.raw(url, init)),
  });
  const screens = statusScreens(client, 0, 1);
  const { value: first } = await screens.next();
  answering = Promise.withResolvers();
  const { value: old } = await screens.next();
  expect([first?.health, old?.health]).toEqual(["healthy", "unknown"]);
  expect(old?.lines[0]).toMatch(/^NOT CURRENT: the cluster has not answered since \S+Z\. This was/);
  expect(old?.lines.slice(2)).toEqual(first?.lines);
  answering.resolve();
  expect((await screens.next()).value?.health).toBe("healthy");
});

test("the latest events say so if a large change does not fit into them", async () => {
  await live.createTopic("wide", 1, ...Array.from({ length: 2001 }, () => [11]));
  expect(await recentEventLines(live.client)).toEqual([
    "These events cover only the last 2,000 records. `quorate log` shows all of them.",
  ]);
});

test("log --follow says when its connection is lost, and when it is back", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  vi.spyOn(live.client, "caller").mockResolvedValue(null as never);
  const notes: string[] = [];
  // biome-ignore lint/correctness/useYield: the feed has no records
  vi.spyOn(live.client.log, "feed").mockImplementation(async function* (options) {
    for (const gapMs of [1000, 60_000]) {
      options?.onConnection?.(false);
      vi.advanceTimersByTime(gapMs);
      options?.onConnection?.(true);
    }
  });
  await logLines(live.client, { follow: true, note: (text) => notes.push(text) }).next();
  expect(notes).toEqual([
    "The connection is lost, so newer changes are not shown yet. Reconnecting.",
    "Reconnected. The log continues without a gap.",
  ]);
});

test("log --from with the offset of a sentence begins with that whole sentence", async () => {
  const [, line] = await live.command("log --topic orders");
  expect(await logged(`--from ${String(line).split(" ")[0]}`)).toEqual([
    "topic orders was created with 2 partitions",
  ]);
});

test("log --principal says that it cannot select the changes without an author", async () => {
  const { cluster } = live.gateway;
  cluster
    .connect(cluster.leader())
    .call("deleteTopics", { topics: [{ name: "orders" }], timeoutMs: 1000 });
  expect(await logged("--principal User:bob")).toEqual([]);
  expect(live.notes).toEqual([
    expect.stringMatching(/^Some changes have no author/),
    "Nothing in the log matches the filter.",
  ]);
});

test.each(["", "my topic", "orders ", "orders,payments", "orders/0"])(
  "the log refuses %j as a topic",
  async (topic) => {
    await expect(live.client.log.read({ topic })).rejects.toThrow(
      `Query parameter "topic" must be the name of one topic, not ${JSON.stringify(topic)}.`,
    );
  },
);

test.each([
  ["/log/timeline?from=20&to=5", "from must not be above to."],
  ["/history?resource_type=TOPIC&resource_name=my+topic", 'one topic, not "my topic".'],
  ["/history?resource_type=TOPIC&resource_name=orders&config_name=", "config_name is empty."],
])("GET %s is refused instead of matching nothing", async (path, reason) => {
  const { status, body } = await live.gateway.get(path);
  expect([status, body.message]).toEqual([400, expect.stringContaining(reason)]);
});

test("an age counts back from the cluster's clock, even if this machine's clock is ahead", async () => {
  const { timestamp_ms: clusterMs } = (await live.client.log.batch()).value;
  const raw = live.gateway.raw.bind(live.gateway);
  using _date = vi.spyOn(live.gateway, "raw").mockImplementation(async (...request) => {
    const response = await raw(...request);
    response.headers.set("date", new Date(clusterMs).toUTCString());
    return response;
  });
  using _clock = vi.spyOn(Date, "now").mockReturnValue(clusterMs + 7_200_000);
  expect(await logged("--from 1h --type topic_record")).toEqual(["topic orders was created"]);
});

test("a repeated list of types selects all of them", async () => {
  expect(await logged("--type topic_record --type register_broker_record")).toEqual([
    "broker 11 registered",
    "broker 12 registered",
    "broker 13 registered",
    "topic orders was created",
  ]);
});

test.each([
  [["log", "--topic", "a", "--topic", "b"], "'--topic <name>' takes only one value"],
  [
    ["config", "set", "--topic", "a", "--topic", "b", "x=1"],
    "'--topic <name>' takes only one value",
  ],
  [["cluster", "create", "--controller-ids=1", "--controller-ids=2"], "takes only one value"],
  [["cluster", "create", "--regions=weur", "--regions=enam"], "takes only one value"],
  [["start", "--controller-ids=1", "--controller-ids=2", "--unknown"], "takes only one value"],
  [["restore", "file", "--controllers=1@a:1", "--controllers=2@b:1"], "takes only one value"],
  [["log", "--broker", "11,12"], "Expected the ID of one broker"],
])("%j is refused", async (words, reason) => {
  const program = await createProgram();
  await expect(program.parseAsync(words, { from: "user" })).rejects.toThrow(reason);
});

test.each([
  "broker ok-to-stop Broker13",
  "broker maintenance enable Broker13",
  "broker maintenance disable Broker13",
  "config list --broker Broker13",
  "reassignment start orders/0 --replicas Broker11,Broker12,Broker13",
])("%s accepts a broker's name for its ID", async (line) => {
  const [status] = await live.command(line);
  expect(status).toBe(0);
});

test("diff says that it is filtered, runs backwards, or leaves out what has changed", async () => {
  const before = await newestOffset();
  await live.client.accessTokens.create({ principal: "User:bob" });
  const after = await newestOffset();
  const lines = await live.command(`diff ${after} ${before} --type topic`);
  expect(lines.at(-1)).toMatch(/: 0 added, 0 removed, 0 changed \(only TOPIC\)$/);
  expect(live.notes).toEqual([
    expect.stringContaining("this diff runs backwards"),
    `A diff leaves out access tokens, policies, and changes that were undone. See \`quorate log --from ${before + 1}\`.`,
  ]);
});

test.each(["orders/0", "voters"])("why %s --at says which moment it explains", async (subject) => {
  const offset = await newestOffset();
  const [, first] = await live.command(`why ${subject} --at ${offset}`);
  expect(first).toMatch(new RegExp(`^As of offset ${offset} `));
});
