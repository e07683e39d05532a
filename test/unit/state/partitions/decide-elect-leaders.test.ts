/** ElectLeaders, and the periodic elections of the active controller. */

import { beforeEach, describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import {
  balanceLeaders,
  electUncleanLeaders,
} from "../../../../src/state/brokers/decide-leader-balance.ts";
import { FIRST_PARTITION } from "../../../../src/state/model/metadata-view.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { decideElectLeaders } from "../decisions.ts";
import type { StateUnderTest } from "../records.ts";

const TOPIC = uuid(1);
const LOSSY = uuid(2);
const [PREFERRED, UNCLEAN] = [0, 1];

let state: StateUnderTest;

beforeEach(() => {
  state = clusterState([{ id: 1 }, { id: 2 }, { id: 3, fenced: true }]);
  addTopic(
    state,
    { name: "t", topicId: TOPIC },
    { replicas: [1, 2] },
    { replicas: [1, 2], leader: 2 },
    { replicas: [3, 1], isr: [1], leader: 1 },
    { replicas: [3, 2], isr: [3], leader: -1 },
    { replicas: [3], isr: [3], leader: -1 },
  );
  const configs = { "unclean.leader.election.enable": "true" };
  const lost = { replicas: [3, 2], isr: [3], leader: -1 };
  addTopic(state, { name: "lossy", topicId: LOSSY, configs }, lost);
});

type Asked = { topic: string; partitions: number[] }[] | null;

function elect(electionType: number, topicPartitions: Asked, version = 2) {
  const request = { electionType, topicPartitions, timeoutMs: 1 };
  const { records, response, atomic } = decideElectLeaders(request, state.view(), { version });
  const results = response.replicaElectionResults?.map(({ topic, partitionResult }) => [
    topic,
    ...(partitionResult ?? []).map((each) => [each.partitionId, each.errorCode]),
  ]);
  return { results, changes: records.map(({ data }) => data), response, atomic };
}

const change = (partitionId: number, fields: object, topicId = TOPIC) => ({
  topicId,
  partitionId,
  ...fields,
});
const { ELECTION_NOT_NEEDED, PREFERRED_LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION } =
  ErrorCode;
const { ELIGIBLE_LEADERS_NOT_AVAILABLE } = ErrorCode;

describe("ElectLeaders with preferred elections", () => {
  it("ElectLeaders elects preferred leaders where possible and returns the other errors in the order of the request", () => {
    const requested = [
      { topic: "t", partitions: [1, 0, 2, 1, 9, -1] },
      { topic: "u", partitions: [0] },
    ];
    const { results, changes, response, atomic } = elect(PREFERRED, requested);
    expect(results).toEqual([
      [
        "t",
        [1, 0],
        [0, ELECTION_NOT_NEEDED],
        [2, PREFERRED_LEADER_NOT_AVAILABLE],
        [1, 0],
        [9, UNKNOWN_TOPIC_OR_PARTITION],
        [-1, UNKNOWN_TOPIC_OR_PARTITION],
      ],
      ["u", [0, UNKNOWN_TOPIC_OR_PARTITION]],
    ]);
    // A partition that occurs twice is decided twice on the same state, as in Kafka.
    expect(changes).toEqual([change(1, { leader: 1 }), change(1, { leader: 1 })]);
    expect(atomic).toBe(false);
    const messages = response.replicaElectionResults?.flatMap(({ partitionResult }) =>
      (partitionResult ?? []).map(({ errorMessage }) => errorMessage),
    );
    expect(messages).toEqual([
      null,
      "Leader election not needed for topic partition.",
      "The preferred leader was not available.",
      null,
      "No such partition as t-9",
      "No such partition as t--1",
      "No such topic as u",
    ]);
  });

  it("ElectLeaders for all partitions returns every topic with the partitions that needed an election, in Kafka's order", () => {
    addTopic(state, { name: "still", topicId: uuid(3) }, { replicas: [1] });
    const { results, changes } = elect(PREFERRED, null);
    expect(results?.toSorted()).toEqual([
      ["lossy", [0, PREFERRED_LEADER_NOT_AVAILABLE]],
      ["still"],
      [
        "t",
        [2, PREFERRED_LEADER_NOT_AVAILABLE],
        [4, PREFERRED_LEADER_NOT_AVAILABLE],
        [1, 0],
        [3, PREFERRED_LEADER_NOT_AVAILABLE],
      ],
    ]);
    expect(changes).toEqual([change(1, { leader: 1 })]);
  });

  it("ElectLeaders with preferred elections elects any in-sync replica of a leaderless partition", () => {
    const back = { replicas: [3, 2], isr: [3, 2], leader: -1 };
    addTopic(state, { name: "back", topicId: uuid(3) }, back);
    expect(elect(PREFERRED, [{ topic: "back", partitions: [0] }])).toMatchObject({
      results: [["back", [0, 0]]],
      changes: [change(0, { leader: 2 }, uuid(3))],
    });
  });
});

describe("ElectLeaders with unclean elections", () => {
  it("ElectLeaders with unclean elections elects any active replica, even if the topic disables unclean leader election", () => {
    const { results, changes, response } = elect(UNCLEAN, [{ topic: "t", partitions: [3, 4, 2] }]);
    expect(results).toEqual([
      ["t", [3, 0], [4, ELIGIBLE_LEADERS_NOT_AVAILABLE], [2, ELECTION_NOT_NEEDED]],
    ]);
    expect(changes).toEqual([change(3, { isr: [2], leader: 2, leaderRecoveryState: 1 })]);
    expect(response.replicaElectionResults?.[0]?.partitionResult?.[1]?.errorMessage).toBe(
      "Eligible topic partition leaders are not available.",
    );
  });

  it("ElectLeaders with unclean elections for all partitions omits those with a leader", () => {
    expect(elect(UNCLEAN, null).results?.toSorted()).toEqual([
      ["lossy", [0, 0]],
      ["t", [4, ELIGIBLE_LEADERS_NOT_AVAILABLE], [3, 0]],
    ]);
  });
});

describe("ElectLeaders for the whole request", () => {
  it("ElectLeaders without partitions returns an empty response", () => {
    expect(elect(7, [])).toMatchObject({ response: {}, changes: [] });
  });

  it("ElectLeaders with an unknown election type is refused, in the form of the request version", () => {
    const requested = [{ topic: "t", partitions: [0] }];
    const errorCode = ErrorCode.INVALID_REQUEST;
    const refused = { partitionId: 0, errorCode, errorMessage: "Unknown election type 2" };
    const replicaElectionResults = [{ topic: "t", partitionResult: [refused] }];
    expect(elect(2, requested).response).toEqual({ errorCode, replicaElectionResults });
    expect(elect(2, requested, 0).response).toEqual({ replicaElectionResults });
    expect(elect(-1, null).response).toEqual({ errorCode, replicaElectionResults: [] });
  });

  it("ElectLeaders with more than 10,000 elections is refused", () => {
    const { POLICY_VIOLATION } = ErrorCode;
    const many = (partitions: number) => Array.from({ length: partitions }, () => 1);
    expect(elect(PREFERRED, [{ topic: "t", partitions: many(10_000) }]).changes).toHaveLength(
      10_000,
    );
    const { response, changes } = elect(PREFERRED, [{ topic: "t", partitions: many(10_001) }]);
    expect(changes).toEqual([]);
    expect(response.errorCode).toBe(POLICY_VIOLATION);
    expect(response.replicaElectionResults?.[0]?.partitionResult).toHaveLength(10_001);
  });
});

describe("periodic leader elections", () => {
  const limits = () => ({ cursor: null, budget: new WorkBudget() });

  it("the periodic election of preferred leaders is limited, and reports when it reached the limit", () => {
    const moved = { replicas: [1, 2], leader: 2 };
    addTopic(state, { name: "many", topicId: uuid(3) }, ...Array.from({ length: 5 }, () => moved));
    const first = balanceLeaders(state.view(), { ...limits(), maxElections: 4 });
    expect(first.records).toHaveLength(4);
    expect(first.next).toMatchObject({ group: 1, from: { topicId: uuid(3), partitionIndex: 3 } });
    state.apply(...first.records);
    const second = balanceLeaders(state.view(), { ...limits(), maxElections: 4 });
    expect(second.records).toHaveLength(2);
    expect(second.next).toEqual({ group: 2, from: FIRST_PARTITION });
    state.apply(...second.records);
    expect(balanceLeaders(state.view(), { ...limits(), maxElections: 4 })).toEqual({
      records: [],
      next: null,
    });
  });

  it("the periodic unclean leader election is limited to topics that enable it", () => {
    const { records, next } = electUncleanLeaders(state.view(), limits());
    expect(records.map(({ data }) => data)).toEqual([
      change(0, { isr: [2], leader: 2, leaderRecoveryState: 1 }, LOSSY),
    ]);
    expect(next).toBeNull();
    state.apply(...records);
    expect(electUncleanLeaders(state.view(), limits()).records).toEqual([]);
  });
});
