// The system clock of real processes is set back. workerd then stops the timers of its Durable
// Objects.

import { expect, test } from "vitest";
import {
  backupBytes,
  change,
  eventAt,
  HOUR_S,
  isBrokerFenced,
  joinSilentBroker,
  othersThan,
  startShifted,
} from "./shifted-quorum.ts";

const SHORT_SESSION = { "broker.session.timeout.ms": "2000" };

test("after the clock of the only process is set back, brokers are fenced, and snapshots and backups are made", async () => {
  const quorum = await startShifted(false, {
    ...SHORT_SESSION,
    "metadata.log.max.snapshot.interval.ms": "600000",
  });
  const client = quorum.client();
  await joinSilentBroker(client);
  quorum.clocks.set("single", -HOUR_S);
  await quorum.printed(/^the process restarted/);
  await expect.poll(() => isBrokerFenced(client)).toBe(true);
  await change(client);
  // The first batch of the log now lies in the future.
  await quorum.printed(/"event":"snapshot-created".*"reason":"interval"/, 3);
  expect(await backupBytes(client)).toBeGreaterThan(0);
  expect(quorum.matching(/cannot continue|clock-skewed/)).toEqual([
    expect.stringMatching(
      /^the process cannot continue \(the clock was set back by \d+ s\), restarting$/,
    ),
  ]);
});

test("a leader whose clock is set back is restarted and reports it, and a silent broker is fenced", async () => {
  const quorum = await startShifted(true, SHORT_SESSION);
  const leader = await quorum.leader();
  const [follower] = othersThan(leader);
  const client = quorum.client(follower);
  await joinSilentBroker(client);
  quorum.clocks.set(leader, -HOUR_S);
  // Without writes the followers would replace the leader by themselves.
  await expect.poll(() => change(client).then(() => isBrokerFenced(client))).toBe(true);
  await quorum.printed(eventAt(leader, "clock-skewed"));
  await expect.poll(() => quorum.leader(follower)).not.toBe(leader);
  quorum.clocks.set(leader, 0);
  await quorum.printed(/"event":"fault-cleared".*"clock-skewed"/);
  expect(quorum.matching(/cannot continue/)).toEqual([
    expect.stringMatching(`^controller ${leader}: workerd cannot continue`),
    expect.stringMatching(`^controller ${leader}: gateway cannot continue`),
  ]);
});

test("a voter that is restarted for its clock does not wait for a voter that is down", async () => {
  const quorum = await startShifted(true, { "quorate.start.wait.ms": "600000" });
  const leader = await quorum.leader();
  const [follower, down] = othersThan(leader);
  quorum.signal(down, "SIGSTOP");
  const client = quorum.client(leader);
  for (let i = 0; i < 3; i++) await change(client);
  quorum.clocks.set(follower, -HOUR_S);
  await quorum.printed(/workerd restarted/);
  await expect.poll(() => change(client)).toBeUndefined();
});
