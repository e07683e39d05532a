/**
 * Three voters that change between Apache and Quorate as
 * docs/operating/migration.md#replace-dedicated-controllers describes.
 */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { expect } from "vitest";
import { readControllerFile } from "../../../host/controller/controller-file.ts";
import { withQuorumProbe } from "../../../host/restore/quorum-probe.ts";
import { readCopies } from "../../../host/restore/source.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import type { MixedQuorum, MixedVoter, VoterKind } from "../../harness/kafka/mixed-quorum.ts";
import type { describeQuorum } from "../../harness/side/kafka-side.ts";
import { MAIN } from "../../support/command.ts";

const TIMEOUT_MS = 240_000;
const POLL_MS = 250;

/** The probe returns the whole partition of a DescribeQuorum response. */
type Quorum = NonNullable<Awaited<ReturnType<typeof describeQuorum>>>;

/**
 * Runs `quorate migrate revert --execute` and returns its output; rejects with it if the command
 * fails.
 */
export async function revert({ quorate }: MixedVoter): Promise<string> {
  const args = ["--no-warnings", MAIN, "migrate", "revert", quorate.file, "--execute"];
  return (await promisify(execFile)(process.execPath, args)).stdout;
}

/** `--adopt` stays in the command, as in a systemd unit. */
export async function start(voter: MixedVoter): Promise<void> {
  if (voter.kind === "quorate") return await voter.quorate.start("--adopt");
  await voter.apache.start();
  await voter.apache.waitRunning(TIMEOUT_MS);
}

/** Stops a voter, and starts the other program from its directory. */
export async function replace(voter: MixedVoter, kind: VoterKind): Promise<void> {
  await voter.stop();
  if (kind === "apache") await revert(voter);
  voter.kind = kind;
  await start(voter);
}

/**
 * Waits for the description of a leader among `voters` that fulfils `condition`. Uses the TLS and
 * SASL of the controllers.
 */
export function untilQuorum(
  voters: readonly MixedVoter[],
  what: string,
  condition: (description: Quorum) => boolean = () => true,
): Promise<Quorum> {
  const addresses = voters.map(({ quorate }) => ({ host: "127.0.0.1", port: quorate.port }));
  return withQuorumProbe(readControllerFile(voters[0]!.quorate.file), (describe) => {
    const look = async () => {
      const found = (await describe(addresses)) as Quorum | null;
      return found !== null && found.highWatermark > 0n && condition(found) ? found : null;
    };
    return waitUntil(what, TIMEOUT_MS, look, POLL_MS);
  });
}

/** Waits until all voters have what is committed now. Returns the leader and that end offset. */
export async function untilCaughtUp(quorum: MixedQuorum) {
  const { highWatermark } = await untilQuorum(quorum.voters, "a voter leads");
  const { leaderId } = await untilQuorum(quorum.voters, "all voters have caught up", (found) =>
    found.currentVoters.every(({ logEndOffset }) => logEndOffset >= highWatermark),
  );
  return { leader: quorum.voter(leaderId), endOffset: Number(highWatermark) };
}

/**
 * Kills the leader, and restarts it when `successor` leads. The third voter is suspended during
 * `change`, so its log is too short to win the election.
 */
export async function failOver(
  quorum: MixedQuorum,
  { leader, successor }: Record<"leader" | "successor", MixedVoter>,
  change: () => Promise<void>,
): Promise<void> {
  const third = quorum.voters.find((voter) => voter !== leader && voter !== successor)!;
  const pid = (third.kind === "apache" ? third.apache.pid : third.quorate.pid)!;
  process.kill(pid, "SIGSTOP");
  try {
    await change();
    await leader.kill();
  } finally {
    process.kill(pid, "SIGCONT");
  }
  const { leaderId } = await untilQuorum([successor, third], "another voter leads");
  expect(leaderId).toBe(successor.id);
  await start(leader);
}

/**
 * Expects the same bytes from offset 0 to `endOffset` in the files of all voters, which may run.
 * Returns their number.
 */
export function expectEqualLogs({ voters }: MixedQuorum, endOffset: number): number {
  const workspace = new Workspace();
  try {
    const logs = voters.map(({ quorate }) => {
      const batches = [...readCopies(quorate.directory, workspace)[0]!.whole!().batches()];
      const kept = batches.filter(({ lastOffset }) => lastOffset < endOffset);
      const bytes = Buffer.concat(kept.map((batch) => batch.bytes));
      const sha256 = createHash("sha256").update(bytes).digest("hex");
      return { from: kept[0]?.baseOffset, to: kept.at(-1)?.lastOffset, size: bytes.length, sha256 };
    });
    expect(logs).toEqual(voters.map(() => ({ ...logs[0], from: 0, to: endOffset - 1 })));
    return logs[0]!.size;
  } finally {
    workspace.remove();
  }
}
