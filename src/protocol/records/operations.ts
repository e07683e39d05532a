/** The records about moves of replicas. */

import { array, bool, float64, int32, schema, string, uuid } from "../schema/schema.ts";

/**
 * Replaces the state of the operation that moves replicas. An extension record; `OperationState`
 * explains its fields.
 */
export const operationRecord = schema("OperationRecord", "0", "0+", {
  operationId: uuid("0+"),
  requestId: uuid("0+"),
  kind: string("0+"),
  description: string("0+"),
  brokerIds: array("0+", "int32"),
  topicId: uuid("0+"),
  replicationFactor: int32("0+"),
  targetPages: int32("0+"),
  principal: string("0+"),
  startedMs: float64("0+"),
  endedMs: float64("0+"),
  state: string("0+"),
  pauseReason: string("0+", { nullable: "0+" }),
  epoch: int32("0+"),
  rateBytesPerSecond: float64("0+"),
  maxMovesPerBroker: int32("0+"),
  destinationIds: array("0+", "int32"),
  leavingBrokerIds: array("0+", "int32"),
  finishedMoves: int32("0+"),
  waitingMoves: int32("0+"),
  moves: array("0+", {
    topicId: uuid("0+"),
    partitionIndex: int32("0+"),
    from: array("0+", "int32"),
    to: array("0+", "int32"),
    isLastStep: bool("0+"),
    startedMs: float64("0+"),
  }),
  throttledTopics: array("0+", {
    topicId: uuid("0+"),
    isLeader: bool("0+"),
    entries: array("0+", "string"),
    wasSet: bool("0+"),
  }),
  throttledBrokers: array("0+", {
    brokerId: int32("0+"),
    isLeader: bool("0+"),
    value: string("0+"),
    previous: string("0+", { nullable: "0+" }),
  }),
  blockedCount: int32("0+"),
  blockers: array("0+", {
    topicId: uuid("0+"),
    partitionIndex: int32("0+"),
    reason: string("0+"),
  }),
  topics: array("0+", "string", { tag: 0 }),
  excludeTopics: array("0+", "string", { tag: 1 }),
  toBrokerIds: array("0+", "int32", { tag: 2 }),
  acceptedRisks: array("0+", "string", { tag: 3 }),
  awaitsTargets: bool("0+", { tag: 4 }),
});

/**
 * Stores one page of the assignments that an operator has listed; without targets it deletes the
 * page. An extension record.
 */
export const operationTargetsRecord = schema("OperationTargetsRecord", "0", "0+", {
  page: int32("0+"),
  targets: array("0+", {
    topicId: uuid("0+"),
    partitionIndex: int32("0+"),
    replicas: array("0+", "int32"),
  }),
});
