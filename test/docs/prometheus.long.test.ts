/**
 * Prometheus scrapes three `quorate controller`, and evaluates the expressions of the usual alerts
 * for Apache's controllers.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { Quorate } from "../harness/quorate.ts";
import { SimulatedBroker } from "../harness/simulated-broker.ts";
import { ROOT, testFolder } from "../support/command.ts";

const CONTROLLER = "kafka_controller_kafkacontroller";
const OFFLINE_PARTITIONS = 5;
const POLL = { timeout: 90_000, interval: 500 };

/**
 * Runs Prometheus with the alerts and the guide's rule for Strimzi's names. Returns a function that
 * evaluates a query.
 */
async function startPrometheus(quorate: Quorate) {
  const folder = testFolder();
  const guide = readFileSync(join(ROOT, "docs/reference/kafka-differences.md"), "utf8");
  const [relabelling] = /^ +metric_relabel_configs:\n( .*\n)+/m.exec(guide) ?? [];
  const targets = quorate.controllers.map(({ httpPort }) => `127.0.0.1:${httpPort}`);
  const config = `global: { scrape_interval: 3s, evaluation_interval: 1s }
rule_files: [${JSON.stringify(join(ROOT, "ops/alerts.yml"))}]
scrape_configs:
      - job_name: quorate
        static_configs: [{ targets: ${JSON.stringify(targets)} }]
${relabelling}`;
  writeFileSync(join(folder, "prometheus.yml"), config);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const options = [
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=data",
    `--web.listen-address=${address}`,
  ];
  const child = spawn("prometheus", options, { cwd: folder, stdio: "ignore" });
  await once(child, "spawn");
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  return async (query: string): Promise<number[]> => {
    const response = await fetch(
      `http://${address}/api/v1/query?${new URLSearchParams({ query })}`,
    );
    const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } };
    return data.result.map(({ value }) => Number(value[1]));
  };
}

test("active controllers, offline partitions and the metadata lag have Apache's values, also with one controller down", async () => {
  const quorate = await Quorate.start({ properties: { "metadata.max.idle.interval.ms": "500" } });
  onTestFinished(() => quorate.close());
  const broker = await SimulatedBroker.start(quorate, 11);
  const topic = { topic_name: "orders", partitions_count: OFFLINE_PARTITIONS };
  await quorate.client().topics.create({ ...topic, replication_factor: 1 });
  await broker.requestFenced(true);
  await broker.stop();
  const query = await startPrometheus(quorate);
  const values = async () => ({
    active: await query(`sum(${CONTROLLER}_activecontrollercount)`),
    offline: await query(`sum by (instance) (${CONTROLLER}_offlinepartitionscount)`),
    // The metadata has not changed during these scrapes, which span more than the limit on the lag.
    withSmallLag: await query(
      `count(${CONTROLLER}_lastappliedrecordlagms < 2000 and changes(${CONTROLLER}_lastappliedrecordtimestamp[1m]) >= 3)`,
    ),
    withStrimziName: await query("count(kafka_server_raftmetrics_current_leader)"),
    down: await query('count(ALERTS{alertname="ControllerDown"})'),
    critical: await query(
      'ALERTS{severity="critical",alertname!~"OfflinePartitions|NoActiveBroker"}',
    ),
    brokerAlerts: await query('count(ALERTS{alertname="NoActiveBroker"})'),
    offlineAlerts: await query('count(ALERTS{alertname="OfflinePartitions"})'),
  });
  const expected = (running: number) => ({
    active: [1],
    // Apache's standby controllers report this count too.
    offline: Array(running).fill(OFFLINE_PARTITIONS),
    withSmallLag: [running],
    withStrimziName: [running],
    down: running === 3 ? [] : [1],
    critical: [],
    brokerAlerts: [1],
    offlineAlerts: [1],
  });
  await expect.poll(values, POLL).toEqual(expected(3));
  await (await quorate.active()).kill();
  await expect.poll(values, POLL).toEqual(expected(2));
});
