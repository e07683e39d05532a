/** Properties of replica placements. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { Refusal } from "../../../../src/base/refusal.ts";
import { maintenanceRecord } from "../../../../src/state/brokers/decide-maintenance.ts";
import { type Placement, placeReplicas } from "../../../../src/state/partitions/placement.ts";
import { type BrokerInTest, clusterState, uuid } from "../cluster-state.ts";

function place(
  brokers: readonly BrokerInTest[],
  { partitions = 1, replicationFactor = 1, seed = 1, reserved = [] as number[] } = {},
) {
  const state = clusterState(brokers);
  for (const id of reserved) state.apply(maintenanceRecord(id, "drained", "roll"));
  const view = state.view();
  return placeReplicas(view, { partitions, replicationFactor }, Prng.fromNumber(seed));
}

function placed(...args: Parameters<typeof place>): readonly (readonly number[])[] {
  const placement = place(...args);
  if (placement instanceof Refusal) throw new Error(placement.message ?? "");
  return placement;
}

function counts(ids: readonly (number | string | undefined)[]): number[] {
  const byId = new Map<unknown, number>();
  for (const id of ids) byId.set(id, (byId.get(id) ?? 0) + 1);
  return [...byId.values()];
}

const brokersAndWish = fc
  .record({
    brokers: fc.array(
      fc.record({
        rack: fc.constantFrom(undefined, "a", "b", "c"),
        fenced: fc.boolean(),
        inControlledShutdown: fc.constantFrom(false, false, false, true),
      }),
      { minLength: 1, maxLength: 9 },
    ),
    partitions: fc.integer({ min: 1, max: 40 }),
    replicationFactor: fc.integer({ min: 1, max: 5 }),
    seed: fc.nat(),
  })
  .map(({ brokers, ...request }) => ({
    brokers: brokers.map(({ rack, ...flags }, id) => ({
      id,
      ...flags,
      ...(rack === undefined ? {} : { rack }),
    })),
    ...request,
  }));

it("replica placement uses distinct brokers that are not shutting down, with an unfenced leader", async () => {
  await fc.assert(
    fc.property(brokersAndWish, ({ brokers, ...request }) => {
      const usable = brokers.filter((broker) => broker.fenced || !broker.inControlledShutdown);
      const living = usable.filter((broker) => !broker.fenced).map(({ id }) => id);
      fc.pre(living.length > 0 && request.replicationFactor <= usable.length);
      const partitions = placed(brokers, request);
      expect(partitions).toHaveLength(request.partitions);
      for (const replicas of partitions) {
        expect(new Set(replicas).size).toBe(request.replicationFactor);
        expect(usable.map(({ id }) => id)).toEqual(expect.arrayContaining([...replicas]));
        expect(living).toContain(replicas[0]);
      }
      expect(placed(brokers, request)).toEqual(partitions);
    }),
    { numRuns: 100 },
  );
});

it("replica placement spreads the replicas of a partition evenly over racks", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 4 }),
      fc.integer({ min: 1, max: 3 }),
      fc.nat(),
      (racks, perRack, seed) => {
        const brokers = Array.from({ length: racks * perRack }, (_, id) => ({
          id,
          rack: `rack-${id % racks}`,
        }));
        for (let replicationFactor = 1; replicationFactor <= brokers.length; replicationFactor++) {
          for (const replicas of placed(brokers, { partitions: 20, replicationFactor, seed })) {
            const perRackUsed = counts(replicas.map((id) => brokers[id]?.rack));
            expect(perRackUsed).toHaveLength(Math.min(racks, replicationFactor));
            expect(Math.max(...perRackUsed)).toBe(Math.ceil(replicationFactor / racks));
          }
        }
      },
    ),
    { numRuns: 40 },
  );
});

it("with equally sized racks, the numbers of partitions that brokers lead differ by at most one", async () => {
  const shapes = fc.record({
    racks: fc.integer({ min: 1, max: 6 }),
    perRack: fc.integer({ min: 1, max: 8 }),
    partitions: fc.integer({ min: 1, max: 120 }),
    replicationFactor: fc.integer({ min: 1, max: 5 }),
    seed: fc.nat(),
  });
  const nineInThreeRacks = { racks: 3, perRack: 3, partitions: 9, replicationFactor: 3, seed: 1 };
  await fc.assert(
    fc.property(shapes, ({ racks, perRack, ...request }) => {
      const brokers = Array.from({ length: racks * perRack }, (_, id) => ({
        id,
        rack: `rack-${id % racks}`,
      }));
      fc.pre(request.replicationFactor <= brokers.length);
      const spreadOf = (ids: readonly (number | undefined)[]): number => {
        const perBroker = brokers.map(({ id }) => ids.filter((one) => one === id).length);
        return Math.max(...perBroker) - Math.min(...perBroker);
      };
      const partitions = placed(brokers, request);
      expect(spreadOf(partitions.map(([leader]) => leader))).toBeLessThanOrEqual(1);
      // Each position in the lists of replicas is as even as the first one.
      const maxSpread = request.partitions % brokers.length === 0 ? 0 : request.replicationFactor;
      expect(spreadOf(partitions.flat())).toBeLessThanOrEqual(maxSpread);
    }),
    { numRuns: 300, examples: [[nineInThreeRacks]] },
  );
});

it.each([
  { racks: "aaa", successors: 2 },
  { racks: "aaaaaa", successors: 5 },
  { racks: "abcabc", successors: 4 },
  { racks: "abcdef", successors: 5 },
])(
  "with small topics and the racks $racks, $successors brokers share the leaderships of a failed one",
  ({ racks, successors }) => {
    const view = clusterState([...racks].map((rack, id) => ({ id, rack }))).view();
    const request = { partitions: racks.length, replicationFactor: 3 };
    const prng = Prng.fromNumber(1);
    const topics = Array.from(
      { length: 500 },
      () => placeReplicas(view, request, prng) as Placement,
    );
    const orphaned = topics.flat().filter(([leader]) => leader === 0);
    // An election chooses the first replica that is in sync.
    const inherited = counts(orphaned.map(([, follower]) => follower));
    expect(inherited).toHaveLength(successors);
    expect(Math.max(...inherited)).toBeLessThan((1.3 * orphaned.length) / successors);
  },
);

it("replica placement depends on the seed", () => {
  const brokers = [1, 2, 3, 4, 5, 6, 7].map((id) => ({ id }));
  const placements = Array.from({ length: 30 }, (_, seed) =>
    JSON.stringify(placed(brokers, { replicationFactor: 3, seed })),
  );
  expect(new Set(placements).size).toBeGreaterThan(4);
});

it("replica placement uses a fenced broker only when its rack has no other", () => {
  const brokers = [{ id: 1 }, { id: 2, fenced: true }, { id: 3 }];
  for (const replicas of placed(brokers, { partitions: 30, replicationFactor: 2 })) {
    expect([...replicas].sort()).toEqual([1, 3]);
  }
  for (const replicas of placed(brokers, { partitions: 30, replicationFactor: 3 })) {
    expect(replicas[2]).toBe(2);
  }
});

describe("with two brokers in maintenance", () => {
  /**
   * The reserved brokers of each of 12 partitions. The rack of a broker is the letter at its id.
   */
  function reservedReplicas(racks: string, replicationFactor: number) {
    const brokers = [...racks].map((rack, id) => ({ id, rack }));
    const all = placed(brokers, { partitions: 12, replicationFactor, reserved: [0, 1] });
    for (const replicas of all) {
      const used = new Set(replicas.map((id) => racks[id]));
      expect(used.size).toBe(Math.min(new Set(racks).size, replicationFactor));
    }
    return all.map((replicas) => replicas.filter((id) => id < 2).length);
  }

  it.each([
    ["aaaaaa", 3, 0],
    ["abcabc", 3, 0],
    ["abcde", 3, 0],
    ["abcd", 3, 1],
    ["aaaa", 3, 1],
    ["aabbcc", 3, 1],
    ["aa", 2, 2],
  ])("racks %s and factor %i give each partition %i of them", (racks, factor, count) => {
    expect(reservedReplicas(racks, factor)).toEqual(Array(12).fill(count));
  });

  it("a reserved broker comes after an available one, and before a fenced one", () => {
    const brokers = [{ id: 1, fenced: true }, { id: 2 }, { id: 3 }];
    expect(placed(brokers, { replicationFactor: 3, reserved: [2] })).toEqual([[3, 2, 1]]);
  });
});

describe("replica placement refusals", () => {
  const cordoned = { logDirs: [uuid(1)], cordonedLogDirs: [uuid(1)] };
  it.each([
    [
      "a replication factor of 0",
      [{ id: 1 }],
      0,
      "Invalid replication factor 0: the replication factor must be positive.",
    ],
    [
      "a cluster without active brokers",
      [
        { id: 1, fenced: true },
        { id: 2, inControlledShutdown: true },
        { id: 3, ...cordoned },
      ],
      1,
      "All brokers are currently fenced, or have all their log directories cordoned.",
    ],
    [
      "a replication factor above the number of usable brokers",
      [{ id: 1 }, { id: 2, fenced: true }, { id: 3, ...cordoned }],
      3,
      "The target replication factor of 3 cannot be reached because only 2 broker(s) are registered or some brokers have all their log directories cordoned.",
    ],
  ])("replica placement refuses %s", (_case, brokers, replicationFactor, message) => {
    expect(place(brokers, { replicationFactor })).toEqual(
      new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message),
    );
  });
});

it("replica placement uses a broker with at least one log directory that is not cordoned (KIP-1066)", () => {
  const broker = { id: 1, logDirs: [uuid(1), uuid(2)], cordonedLogDirs: [uuid(1)] };
  expect(placed([broker])).toEqual([[1]]);
});

it("replica placement distinguishes a rack with an empty name from no rack", () => {
  const brokers = [{ id: 1 }, { id: 2, rack: "" }, { id: 3, rack: "a" }, { id: 4, rack: "a" }];
  for (const replicas of placed(brokers, { partitions: 8, replicationFactor: 3 })) {
    expect(replicas.toSorted().slice(0, 2)).toEqual([1, 2]);
  }
});
