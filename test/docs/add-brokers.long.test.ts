/** The guide that grows the first cluster to three stock brokers, and the advice of `doctor`. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";
import { addKafkaScripts } from "./kafka-scripts.ts";

test("after the guide and the commands of doctor, groups and transactions survive the first broker", async () => {
  const { cwd } = await startDev(["--property=broker.session.timeout.ms=60000"]);
  const shell = await shellIn(cwd);
  await addKafkaScripts(shell);
  const [first = 0, second = 0, third = 0] = await freePorts(3);
  const ports = { 9092: first, 9192: second, 9292: third };
  const file = join(cwd, ".wrangler/state/server.properties");
  writeFileSync(file, readFileSync(file, "utf8").replace(":9092", `:${first}`));
  for (const example of examplesOf("docs/getting-started/first-cluster.md", ports))
    if (["Join a broker", "Send a message"].includes(example.section))
      await shell.checkLines(example);
  await shell.run("kafka-topics.sh $KAFKA --create --topic after");
  const transact = (port: number) =>
    shell.run(
      `kafka-producer-perf-test.sh --bootstrap-server 127.0.0.1:${port} --topic before --transactional-id t --num-records 1 --record-size 1 --throughput -1`,
    );
  await transact(first);
  await shell.run("quorate config set min.insync.replicas=1 --broker-defaults");
  const doctor = () => shell.run("quorate doctor | sed -n '/power-failure/,/^$/p'");
  const commandsIn = (text = "") => text.match(/(?<=`)quorate .*?(?=`)/g) ?? [];
  const [single, release] = (await doctor()).split("\n");
  expect(single).toBe("skipped   power-failure no partition has a second replica");
  expect(release).toContain("4.0, but all brokers support 4.3; for share groups and the Streams");
  for (const command of commandsIn(release)) await shell.run(`${command} --yes`);

  const [start, own, internal, spread, result, restart] = examplesOf(
    "docs/operating/add-brokers.md",
    ports,
  );
  for (const example of [start!, own!]) await shell.checkLines(example);
  const commands = commandsIn(await doctor());
  expect(commands).toEqual([
    ...internal!.command.split("\n"),
    "quorate config set min.insync.replicas=2 --broker-defaults",
  ]);
  for (const command of commands) await shell.run(command);
  for (const example of [spread!, result!, restart!]) await shell.checkLines(example);

  await shell.run("kill $BROKER; wait $BROKER || true");
  expect(await transact(second)).toContain("1 records sent");
  expect(
    await shell.run(
      `kafka-console-consumer.sh --bootstrap-server 127.0.0.1:${second} --topic before --group g --from-beginning --max-messages 3`,
    ),
  ).toContain("Processed a total of 3 messages");
});
