/** The program in examples/client, run in place. */

import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";
import { ROOT, runUntil } from "../../support/command.ts";

test("the example registers a broker, prints the records of a new topic, and unregisters at Ctrl-C", async () => {
  // The topic needs an active broker, also if the machine delays its heartbeats.
  const quorate = await Quorate.startInOneProcess({
    properties: { "broker.session.timeout.ms": "3600000" },
  });
  onTestFinished(() => quorate.close());
  const client = quorate.client();
  // Nothing listens at the first address.
  const env = { QUORATE_URL: `http://127.0.0.1:1,${quorate.controller(1).baseUrl}` };

  const program = ["examples/client/broker.ts"];
  const example = await runUntil(program, "BROKER_REGISTRATION_CHANGE_RECORD", { cwd: ROOT, env });
  await client.topics.create({ topic_name: "orders" });
  await expect
    .poll(example.output)
    .toMatch(/^\d+ new topic orders\n\d+ PARTITION_RECORD .*"leader":100/m);
  example.child.kill("SIGINT");
  expect(await once(example.child, "close")).toEqual([0, null]);
  expect(example.output()).toMatch(
    /^Registered broker 100 with epoch \d+\.\n.*\nUnregistered broker 100\.\n$/s,
  );
  expect(await client.brokers.list().all()).toEqual([]);
});
