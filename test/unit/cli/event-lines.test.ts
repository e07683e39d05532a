/** The events of real controllers as `quorate start` prints them. */

import { expect, test } from "vitest";
import { formatLine } from "../../../cli/server/event-lines.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { heartbeat, joinBroker } from "../controller/kafka/requests.ts";

const NOW = new Date(2026, 0, 1, 14, 5, 37);

test.each([20, 2000])(
  "a broker failure reads as sentences, with a work budget of %i",
  (workBudget) => {
    const cluster = new Cluster({ seed: 1, controllers: 1, workBudget });
    cluster.format();
    const stream = cluster.connect(cluster.leader());
    const epoch = joinBroker(cluster, stream, 11);
    joinBroker(cluster, stream, 12);
    const create = (name: string, length: number, brokerIds: number[]): void => {
      const assignments = Array.from({ length }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      }));
      stream.call("createTopics", {
        topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments }],
      });
    };
    create("led", 40, [12, 11]);
    create("followed", 5, [11, 12]);
    create("alone", 2, [12]);
    create("alone", 2, [12]);
    for (let i = 0; i < 6; i++) {
      cluster.run(2000);
      stream.call("brokerHeartbeat", heartbeat(11, epoch));
    }
    const lines = cluster.logged.map(({ event, fields }) =>
      JSON.stringify({ event, controllerId: 1, ...fields }),
    );
    const sentences = lines.flatMap(
      (line) => formatLine(line, "text", NOW)?.replace("14:05:37 ", "") ?? [],
    );
    expect(sentences[0]).toBe("controller 1 is the active controller in epoch 1");
    expect(sentences.slice(-7)).toEqual([
      "User:ANONYMOUS registered Broker:12",
      "broker 12 joined",
      "User:ANONYMOUS created Topic:led",
      "User:ANONYMOUS created Topic:followed",
      "User:ANONYMOUS created Topic:alone",
      "User:ANONYMOUS sent CreateTopics for Topic:alone: TOPIC_ALREADY_EXISTS",
      "broker 12 fenced after 9 s without heartbeat, 40 partitions moved, 2 offline",
    ]);
  },
);

test("the text format prints unknown events, without control characters", () => {
  expect(formatLine('{"event":"new","name":"a\\u001b[2J\\n\\u2028"}', "text", NOW)).toBe(
    "14:05:37 new: name a?[2J??",
  );
});

test("the text format prints the time of the event, not that of its arrival", () => {
  const line = JSON.stringify({ event: "new", name: "a", time: new Date(2026, 0, 1, 14, 5, 30) });
  expect(formatLine(line, "text", NOW)).toBe("14:05:30 new: name a");
});

test("the JSON format keeps events, and wraps plain messages with the time of their arrival", () => {
  const event = { event: "request", time: "2026-01-01T10:00:00.000Z" };
  const lines = [JSON.stringify(event), 'a "message"'].map((line) =>
    JSON.parse(formatLine(line, "json", NOW) ?? ""),
  );
  expect(lines).toEqual([
    event,
    { event: "message", message: 'a "message"', time: NOW.toISOString() },
  ]);
});

test("a fault reads as its cause, remedy and detail, without control characters", () => {
  const print = (event: object) => formatLine(JSON.stringify(event), "text", NOW);
  expect(print({ event: "state-damaged", controllerId: 2, detail: "row\n7" })).toBe(
    "14:05:37 Controller 2: state-damaged. A stored row of the metadata is damaged. The controller rebuilds its state by itself. If you self-host, check the disk and the memory. (row?7)",
  );
  expect(
    print({ event: "fault-cleared", controllerId: 2, fault: "disk-full", durationMs: 9 }),
  ).toBe("14:05:37 controller 2: disk-full has ended after 9 ms");
});
