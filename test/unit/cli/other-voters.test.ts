import { expect, onTestFinished, test, vi } from "vitest";
import { OtherVoters, type Quorum } from "../../../host/controller/other-voters.ts";
import { requireNoLeader } from "../../../host/restore/quorum-probe.ts";

/** `caughtUp` has the times of the voters 1, 2 and 3. */
function quorum(leaderId: number, leaderEpoch: number, caughtUp: readonly bigint[]): Quorum {
  const currentVoters = caughtUp.map((lastCaughtUpTimestamp, index) => ({
    replicaId: index + 1,
    lastCaughtUpTimestamp,
  }));
  return { leaderId, leaderEpoch, currentVoters };
}

test("a damaged controller is spared only when a majority of the others has caught up with one leader since its failure", async () => {
  const responses = [
    null,
    // It leads itself.
    quorum(1, 1, [1n, 1n, 1n]),
    quorum(1, 1, [2n, 2n, 2n]),
    // The times of another leader cannot be compared.
    quorum(2, 2, [3n, 3n, 3n]),
    // The leader's majority includes the damaged controller.
    quorum(2, 2, [4n, 4n, 3n]),
    null,
    quorum(2, 2, [4n, 5n, 5n]),
    quorum(2, 2, [4n, 6n, 6n]),
  ];
  const spared = Promise.withResolvers<object>();
  const voters: OtherVoters = new OtherVoters({
    describe: async () => responses.shift() ?? null,
    onSpared: () => spared.resolve({ left: responses.length, canSpare: voters.canSpare(1) }),
    onClosed: () => undefined,
    pauseMs: 0,
  });
  expect(voters.canSpare(1)).toBe(false);
  expect(await spared.promise).toEqual({ left: 0, canSpare: true });
});

/** Each poll takes 2.5 s, as at a bridge without controllers. */
function probe(describe: () => Quorum | null): Promise<void> {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const poll = async () => {
    vi.advanceTimersByTime(2500);
    return describe();
  };
  return requireNoLeader(poll, true, 0);
}

test("a recovery looks for a leader for 10 s, however slow the polls are", async () => {
  await probe(() => null);
  expect(performance.now()).toBe(12_500);
});

test("a recovery checks the majority of a leader that appears in the last poll", async () => {
  const responses = [null, null, null, null, quorum(1, 4, [1n, 1n]), quorum(1, 4, [2n, 2n])];
  await expect(probe(() => responses.shift() ?? null)).rejects.toThrow("The quorum works");
});

test("a recovery reports that the quorum works only if a majority catches up with the leader", async () => {
  let time = 0n;
  await expect(probe(() => quorum(1, 4, [++time, time, 0n]))).rejects.toThrow(
    "The quorum works: controller 1 leads a majority in epoch 4.",
  );
  await expect(probe(() => quorum(1, 4, [++time, 0n, 0n]))).rejects.toThrow(
    "Controller 1 leads in epoch 4, but no majority has fetched from it lately.",
  );
  const resigning = [quorum(1, 4, [1n, 0n, 0n]), quorum(1, 4, [2n, 0n, 0n])];
  await expect(probe(() => resigning.shift() ?? null)).resolves.toBeUndefined();
});
