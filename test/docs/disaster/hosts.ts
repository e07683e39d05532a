/**
 * The hosts of the drill: how each creates its controllers, loses all of them, and gets new ones by
 * the commands of its guide.
 */

import { onTestFinished } from "vitest";
import { LOOPBACK } from "../../../host/ports.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { BridgeProcess } from "../../harness/stock/bridge-process.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { recoverySteps } from "../recovery-steps.ts";
import { type BrokerAccess, brokerAccess, type Workstation } from "../workstation.ts";

export interface DrillHost {
  readonly access: BrokerAccess;
  loseControllers(): Promise<void>;
  /** Needs the collected sources. */
  recover(): Promise<void>;
}

export async function onMachines(workstation: Workstation): Promise<DrillHost> {
  const { shell, runThrough, runRecovery } = workstation;
  await runThrough("Format and start");
  return {
    access: await brokerAccess(workstation),
    async loseControllers() {
      await shell.run(
        `each 'on $n "systemctl stop quorate-controller && rm -r /var/lib/quorate/metadata"'`,
      );
    },
    async recover() {
      await runRecovery("machines", [4, 5, 6, 7], { 5: "0 of 3 voters were read." });
      await shell.run("fresh 3002 && quorate voter add 3002");
    },
  };
}

/** The brokers are on one machine, so they share its bridge. */
export async function underMiniflare({ shell, runThrough }: Workstation): Promise<DrillHost> {
  await runThrough("Install");
  const running: (() => Promise<void>)[] = [];
  const loseControllers = async (): Promise<void> => {
    for (const stop of running.splice(0).reverse()) await stop();
  };
  onTestFinished(loseControllers);
  const newDeployment = async () => {
    const properties = { "quorate.http.authentication.required": "true" };
    const deployment = await deploy({ controllerCount: 3, properties });
    const { url, bootstrapToken, close } = deployment;
    running.push(close);
    await shell.run(`export QUORATE_URL=${url} BOOTSTRAP_TOKEN=${bootstrapToken}`);
    return deployment;
  };
  const startBridge = async (url: string): Promise<void> => {
    const token = await shell.run("cat bridge.token");
    const bridge = new BridgeProcess({ url, token, address: LOOPBACK });
    running.push(() => bridge.stop());
    await bridge.start();
  };
  const first = await newDeployment();
  const port = await freeTriple();
  await shell.run(
    `export QUORATE_TOKEN=$(quorate cluster create --kafka-port ${port} --bridge-token-file bridge.token)`,
  );
  await startBridge(first.url);
  return {
    access: {
      controllers: [0, 1, 2].map((n) => `${LOOPBACK}:${port + n}`).join(),
      clusterId: await first.clientOf(await shell.run("echo $QUORATE_TOKEN")).cluster.id(),
    },
    loseControllers,
    async recover() {
      const { url } = await newDeployment();
      // The variant that keeps the name in a new deployment. No old controller has survived.
      await shell.run("NEW=default");
      const outputs = { 6: "Formatted all controllers" };
      // The recovery creates the cluster itself, and the test starts the bridge.
      for (const step of recoverySteps("cloudflare", [4, 6, 7], { outputs }))
        if (!/^(quorate cluster create|SURVIVORS=|for broker)/.test(step.command))
          await shell.check(step);
      await startBridge(url);
    },
  };
}
