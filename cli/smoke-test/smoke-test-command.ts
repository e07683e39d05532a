// `quorate smoke-test`: runs the steps of a `Trial` against a deployment, prints each one, and
// always removes the temporary cluster.

import type { Command } from "commander";
import { isStoppedByAccess } from "../../client/http/verdict.ts";
import { explain } from "../../host/output/explain.ts";
import { integerOf, urlOption } from "../command/arguments.ts";
import { CommandError, ExitStatus, exitStatusOf } from "../command/exit-status.ts";
import { report, show } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import { requireBootstrapToken } from "../deploy/cluster-commands.ts";
import { Trial, type TrialOptions } from "./trial.ts";

interface Step {
  readonly name: string;
  run(trial: Trial): Promise<void>;
  /** What to do after a failure. */
  readonly advice: string;
}

interface PassedStep {
  readonly name: string;
  readonly duration_ms: number;
}

const READ_LOG = "Run `npx wrangler tail` beside another smoke test, and look for errors.";
const UPDATE = "Deploy the current version of Quorate. If the step still fails, report a bug.";

const ALLOW_WEBSOCKETS =
  "Allow WebSockets and the User-Agent quorate in the settings of the domain, and in any proxy on the way. " +
  "If you use Cloudflare Access, protect the hostname, because the Worker's own Access setting refuses WebSockets.";

const CREATION: Step = {
  name: "create a temporary cluster",
  run: (trial) => trial.createCluster(),
  advice:
    "Check that --url is the address that `wrangler deploy` or `npm start` has printed, without a path, and that the token is its BOOTSTRAP_TOKEN. " +
    "The test needs such a deployment: for `quorate start` and self-hosted controllers, run `quorate doctor`.",
};

const CHECKS: readonly Step[] = [
  {
    name: "find it over new connections",
    run: (trial) => trial.findCluster(),
    advice: UPDATE,
  },
  {
    name: "run a broker over HTTP",
    run: (trial) => trial.startHttpBroker(),
    advice: READ_LOG,
  },
  {
    name: "run a broker through the bridge",
    run: (trial) => trial.startBridgedBroker(),
    advice: ALLOW_WEBSOCKETS,
  },
  {
    name: "send heartbeats over WebSocket",
    run: (trial) => trial.requireSocket(),
    advice: `${ALLOW_WEBSOCKETS} ${UPDATE}`,
  },
  { name: "create topics", run: (trial) => trial.createTopics(), advice: READ_LOG },
  {
    name: "make a conditional change",
    run: (trial) => trial.changeConditionally(),
    advice: `Check that no proxy or rule changes the headers ETag and If-Match. ${UPDATE}`,
  },
  {
    name: "follow the log feed",
    run: (trial) => trial.followFeed(),
    advice: "Check that no proxy buffers responses of the type text/event-stream.",
  },
  { name: "restart the controllers", run: (trial) => trial.restartControllers(), advice: READ_LOG },
  {
    name: "keep time during long work",
    run: (trial) => trial.requireRunningClocks(),
    advice: `Do not use this deployment: live brokers could be fenced after long work. ${UPDATE}`,
  },
  {
    name: "keep both brokers for 15 s",
    run: (trial) => trial.keepBrokers(),
    advice: `Check the network link of this machine. ${READ_LOG}`,
  },
  {
    name: "fence a silent broker",
    run: (trial) => trial.fenceSilentBroker(),
    advice: `Do not use this deployment: dead brokers would keep their partitions. ${UPDATE}`,
  },
  {
    name: "keep an idle broker for 12 s",
    run: (trial) => trial.idle(),
    advice:
      "Repeat the test. If this step fails again, set quorate.broker.silence.hold.ms=0, which keeps a sole controller awake, and report a bug.",
  },
];

export function addSmokeTestCommand(program: Command): void {
  program
    .command("smoke-test")
    .description(
      "check that a deployment works, in a temporary cluster with two simulated brokers; needs its BOOTSTRAP_TOKEN",
    )
    .addOption(urlOption().makeOptionMandatory())
    .option("--size <count>", "1, 3 or 5 controllers (default: that of the deployment)", integerOf)
    .action(runSmokeTest);
}

async function runSmokeTest({ url, size }: Omit<TrialOptions, "token">): Promise<void> {
  const trial = new Trial({ url, size, token: requireBootstrapToken(url) });
  const stopped = interruption();
  const steps: PassedStep[] = [];
  const failures: CommandError[] = [];
  const onFailure = (error: CommandError): void => {
    failures.push(error);
  };
  report(`Testing ${url} with the cluster ${trial.name}. This takes about a minute.`);
  try {
    // Do not interrupt the creation, or the cluster could appear after we have tried to remove it.
    steps.push(await runStep(CREATION, trial));
    for (const step of CHECKS) steps.push(await runStep(step, trial, stopped));
  } catch (error) {
    onFailure(error as CommandError);
  }
  await trial.stopBrokers();
  if (trial.mayExist)
    await runStep(removalOf(trial), trial).then((one) => steps.push(one), onFailure);
  const [first] = failures;
  if (first !== undefined)
    throw new CommandError(failures.map(({ message }) => message).join("\n"), first.status);
  show({ value: { cluster: trial.name, steps }, lines: ["The deployment works."] });
}

function removalOf({ name }: Trial): Step {
  return {
    name: "remove the cluster",
    run: (trial) => trial.removeCluster(),
    advice: `Run \`quorate cluster delete ${name} --purge\`. Otherwise the cluster stops by itself within 15 minutes.`,
  };
}

/**
 * Resolves on a stop signal, or when the output is closed, as by `| head`. We catch both so that
 * the temporary cluster is still removed.
 */
function interruption(): Promise<void> {
  return new Promise((resolve) => {
    void stopSignal().then(resolve);
    for (const stream of [process.stdout, process.stderr]) stream.on("error", resolve);
  });
}

/**
 * Prints the result with its latency. Throws a `CommandError` after a failure, and as soon as
 * `stopped` resolves.
 */
async function runStep(step: Step, trial: Trial, stopped?: Promise<void>): Promise<PassedStep> {
  const { name, run, advice } = step;
  const startMs = performance.now();
  const interrupted = new CommandError("The smoke test was interrupted.", ExitStatus.FAILED);
  const finished = run(trial).then(
    () => null,
    (error) => {
      const next = isStoppedByAccess(error) ? "" : `\nNext step: ${advice}`;
      return new CommandError(explain(error) + next, exitStatusOf(error));
    },
  );
  const failure = await Promise.race([finished, stopped?.then(() => interrupted) ?? finished]);
  if (failure === interrupted) throw failure;
  const duration_ms = Math.round(performance.now() - startMs);
  report(`${failure ? "FAILED" : "ok    "}  ${name.padEnd(32)}${`${duration_ms}`.padStart(6)} ms`);
  if (failure !== null) throw failure;
  return { name, duration_ms };
}
