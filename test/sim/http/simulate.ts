/**
 * Runs one plan of the HTTP path: brokers, clients, gateways and Durable Objects, unchanged, on one
 * virtual clock (docs/internals/testing.md#the-http-path). A run replaces globals, so a thread has
 * one at a time.
 */

import { createHash } from "node:crypto";
import { tokenText } from "../../../src/controller/call-data/access-token-text.ts";
import { SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { sharedDocument } from "../../harness/controller/cluster-options.ts";
import type { Run } from "../simulate.ts";
import { AIMED_FAULTS } from "./aimed-faults.ts";
import { runCrashes } from "./crashes.ts";
import { RANDOM_FAULTS } from "./faults.ts";
import { runHandover } from "./handover.ts";
import { runOutages } from "./outage.ts";
import { BROKER_IDS, FAULTY_MS, GUIDE_BROKER_ID, type HttpPlan } from "./plan.ts";
import { sleep } from "./platform/clock.ts";
import { replaceGlobals } from "./platform/globals.ts";
import { MAX_LATE_MS } from "./platform/network.ts";
import { startAdministrators } from "./users/administrators.ts";
import { PARTITION_IDS, TOPIC } from "./users/broker.ts";
import { Fleet } from "./users/fleet.ts";
import { HttpWorld } from "./world.ts";

const FAULTS = { ...RANDOM_FAULTS, ...AIMED_FAULTS };
/** For the last late request, the timeout of a call, and the session of a dead process. */
const RECOVERY_MS = 60_000;
const TOKEN = { tokenId: "a".repeat(12), secret: "a".repeat(43) };

export async function simulateHttp(plan: HttpPlan, keepLines: boolean): Promise<Run> {
  const world = new HttpWorld(plan, keepLines);
  const { clock, prng, network, deployment, trace, requests } = world;
  const fleet = new Fleet(world);
  const restoreGlobals = replaceGlobals({
    prng,
    network,
    fetch: (url, init) => fleet.fetch(url, init),
    log: (line) => /^\{"event":"(request|audit)"/.test(line) || world.log(line),
  });
  const onError = (error: unknown) =>
    world.fail("no-unexpected-exception", String((error as Error)?.stack ?? error));
  process.on("unhandledRejection", onError);
  let isOver = false;
  void runPhases(world, fleet).then(() => {
    isOver = true;
  });
  while (!isOver && world.failure === null) await world.step().catch(onError);
  process.off("unhandledRejection", onError);
  restoreGlobals();
  clock.uninstall();
  const elections = deployment.controllers.map(({ sql }) => new SqlElectionStore(sql).load());
  for (const { sql } of deployment.controllers) sql.close();
  return {
    seed: plan.seed,
    isHttp: true,
    failure: world.failure,
    events: clock.steps,
    virtualMs: clock.elapsedMs,
    traceHash: trace.hash,
    coverage: world.coverage.counts,
    operations: requests.sent,
    acknowledged: requests.answered,
    epochs: Math.max(...elections.map((election) => election?.leaderEpoch ?? 0)),
    timeline: trace.lines,
  };
}

async function runPhases(world: HttpWorld, fleet: Fleet): Promise<void> {
  const { plan, network } = world;
  await setUp(world, fleet);
  const completedMs = startAdministrators(world, tokenText(TOKEN));
  void fleet.write();
  network.faultsPerMille = plan.faultsPerMille;
  const faults = plan.faults.map(async ({ atMs, kind, brokerId }) => {
    await sleep(atMs);
    world.log(`fault ${kind}, broker ${brokerId}`);
    world.coverage.count(`fault ${kind}`);
    await FAULTS[kind]({ world, fleet, broker: fleet.broker(brokerId) });
  });
  await Promise.all([...faults, sleep(FAULTY_MS)]);
  network.faultsPerMille = 0;
  world.log("all faults have ended");
  await awaitRecovery(world, fleet, completedMs);
  await runHandover(world);
  await runCrashes(world, fleet);
  await runOutages(world, fleet);
}

async function setUp(world: HttpWorld, fleet: Fleet): Promise<void> {
  const { deployment, prng, clock } = world;
  const secretHash = createHash("sha256").update(TOKEN.secret).digest("hex");
  const accessToken = { tokenId: TOKEN.tokenId, principal: "User:admin", secretHash };
  const shared = sharedDocument({ seed: world.plan.seed, accessToken }, prng);
  const document = { ...shared, features: { [ELR_FEATURE]: 1 } };
  for (const { id } of deployment.controllers)
    await deployment.stubOf(id).api({ kind: "format", document });
  const client = world.client({ token: tokenText(TOKEN) });
  await client.caller();
  for (const broker of fleet.brokers) {
    const { value } = await client.accessTokens.create({ principal: `Broker:${broker.id}` });
    void broker.supervise(value.access_token);
  }
  await clock.until(() => fleet.brokers.every(({ state }) => state === "serving"));
  await client.topics.create({
    topic_name: TOPIC,
    partitions_count: PARTITION_IDS.length,
    replication_factor: BROKER_IDS.length,
    configs: [{ name: "min.insync.replicas", value: "2" }],
  });
  const { guideBroker } = fleet;
  const { value } = await client.accessTokens.create({ principal: `Broker:${GUIDE_BROKER_ID}` });
  clock.after(guideBroker, 0, () => guideBroker.run(value.access_token));
  await clock.until(() => !guideBroker.isFenced);
}

/** Each user must make progress after the faults, and no dead process may stay unfenced. */
async function awaitRecovery(
  world: HttpWorld,
  fleet: Fleet,
  completedMs: ReadonlyMap<string, number>,
) {
  const { clock, committed } = world;
  const startMs = clock.elapsedMs;
  await sleep(MAX_LATE_MS);
  const { offset } = committed.view;
  const counts = PARTITION_IDS.map((id) => fleet.leaders.acknowledgedCount(id));
  function* problems() {
    for (const broker of fleet.brokers) {
      if (!fleet.isInSync(broker)) yield `${broker.name} is ${broker.state}, and not in each ISR`;
      else if (broker.session!.cache.offset < offset) yield `${broker.name} has old metadata`;
    }
    const { name, isFenced, offset: seenOffset } = fleet.guideBroker;
    if (isFenced || seenOffset < offset) yield `${name} is fenced or has old metadata`;
    for (const { brokerId, fenced, epoch } of committed.view.brokers())
      if (!fenced && epoch <= offset && ![...BROKER_IDS, GUIDE_BROKER_ID].includes(brokerId))
        yield `broker ${brokerId} stays unfenced`;
    for (const id of PARTITION_IDS)
      if (fleet.leaders.acknowledgedCount(id) === counts[id])
        yield `partition ${id} takes no message`;
    for (const [name, atMs] of completedMs)
      if (atMs < startMs) yield `the ${name} completes no task`;
  }
  while (!problems().next().done) {
    if (clock.elapsedMs > startMs + RECOVERY_MS) world.fail("recovers", [...problems()].join("; "));
    await sleep(500);
  }
}
