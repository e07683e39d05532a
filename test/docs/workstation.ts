/**
 * The workstation of docs/operating/machines.md, with the installed package. The machines are
 * folders and loopback addresses.
 */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { type Broker, createBroker, internalTopics } from "../harness/kafka/broker.ts";
import { ROOT, testFolder } from "../support/command.ts";
import { packTarball } from "../support/tarball.ts";
import { GuideShell, replaced, type Step, stepsOf } from "./guide-shell.ts";
import { type RecoveryCase, type RecoveryOptions, recoverySteps } from "./recovery-steps.ts";

const GUIDE = "docs/operating/machines.md";

/**
 * The last but one digit of an address, by the first letter of the host name. `c3001` and `d3001`
 * are the same machine, and their addresses end in 1.
 */
const NETWORKS: Readonly<Record<string, number>> = { c: 1, d: 2, b: 3 };

function withAddresses(text: string): string {
  return text.replaceAll(/([bcd])(?:300)?(\$?\w)\.example\.com/g, (_, name, id: string) => {
    const lastDigit = id.startsWith("$") ? `$((${id} % 10))` : id;
    return `127.0.0.${NETWORKS[name]}${lastDigit}`;
  });
}

export type Workstation = Awaited<ReturnType<typeof newWorkstation>>;

export async function newWorkstation() {
  const root = testFolder();
  for (const id of [0, 1, 2, 3]) {
    for (const folder of ["etc/systemd/system", "var/lib", "root"])
      mkdirSync(join(root, `127.0.0.1${id}`, folder), { recursive: true });
    symlinkSync(`127.0.0.1${id}`, join(root, `127.0.0.2${id}`));
  }
  const [kafkaPort = 0, httpPort = 0] = await freePorts(2);
  const replacements = { "/usr/local": `${root}/usr/local`, 9093: kafkaPort, 8443: httpPort };
  const [, template = ""] =
    /^```properties\n(.*?)^```/ms.exec(readFileSync(join(ROOT, GUIDE), "utf8")) ?? [];
  writeFileSync(join(root, "controller.template"), withAddresses(replaced(template, replacements)));
  await packTarball(root);
  const shell = new GuideShell(onTestFinished, {
    MACHINES: root,
    PATH: `${root}/usr/local/bin:${process.env.PATH}`,
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  });
  await shell.run(`. test/docs/machine-commands.sh; cd ${root}`);
  const check = async (steps: readonly Step[]): Promise<void> => {
    for (const { command, expected, ...step } of steps) {
      await shell.check({
        ...step,
        command: withAddresses(command),
        expected: expected && withAddresses(expected),
      });
    }
  };
  /** Runs the commands of one section, also repeatedly. */
  const runSection = async (document: string, name: string): Promise<void> => {
    const steps = stepsOf(document, replacements).filter(({ section }) => section === name);
    expect(steps, name).not.toEqual([]);
    await check(steps);
  };
  /** Runs some of the numbered steps of a recovery. */
  const runRecovery = (
    name: RecoveryCase,
    numbers: readonly number[],
    outputs: RecoveryOptions["outputs"] = {},
  ): Promise<void> => check(recoverySteps(name, numbers, { replacements, outputs }));
  /** The commands of a document that are not run yet. */
  const open = (document: string) => {
    const steps = stepsOf(document, replacements);
    /** Runs the remaining commands up to the end of a section. */
    const runThrough = async (last: string): Promise<void> => {
      const count = steps.findLastIndex(({ section }) => section === last) + 1;
      await check(steps.splice(0, count));
    };
    return { steps, runThrough };
  };
  return { root, kafkaPort, shell, open, check, runSection, runRecovery, ...open(GUIDE) };
}

/** How brokers reach their controllers. */
export interface BrokerAccess {
  readonly controllers: string;
  readonly clusterId: string;
  readonly properties?: Readonly<Record<string, string>>;
}

/** The certificate and the properties of "Join brokers". */
export async function brokerAccess({ root, kafkaPort, shell }: Workstation): Promise<BrokerAccess> {
  await shell.run("issue broker 127.0.0.31");
  const store = "listener.name.controller.ssl";
  return {
    controllers: [0, 1, 2].map((n) => `127.0.0.1${n}:${kafkaPort}`).join(),
    clusterId: await shell.run("echo $CLUSTER_ID"),
    properties: {
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
      [`${store}.keystore.type`]: "PEM",
      [`${store}.keystore.location`]: join(root, "broker.pem"),
      [`${store}.truststore.type`]: "PEM",
      [`${store}.truststore.location`]: join(root, "ca.crt"),
    },
  };
}

/**
 * Starts a stock broker of each release, with ids from 11 on, and lists their machines in the
 * variable BROKERS.
 */
export async function startBrokers(
  { root, shell }: Workstation,
  versions: readonly string[],
  access: BrokerAccess,
): Promise<Broker[]> {
  const properties = { ...internalTopics(versions.length), ...access.properties };
  const brokers: Broker[] = [];
  for (const [index, version] of versions.entries()) {
    const nodeId = 11 + index;
    const broker = await createBroker({ ...access, version, nodeId, folder: root, properties });
    onTestFinished(() => broker.kill());
    await broker.start();
    const host = withAddresses(`b${index + 1}.example.com`);
    mkdirSync(join(root, host, "var/lib"), { recursive: true });
    symlinkSync(broker.dataFolder, join(root, host, "var/lib/kafka"));
    await shell.run(`BROKERS+=" ${host}"`);
    brokers.push(broker);
  }
  for (const broker of brokers) await broker.waitRunning();
  return brokers;
}
