/**
 * The responses and records of the newest Kafka for a sequence of quota and SCRAM changes, byte for
 * byte and in the same order, and those of 4.3.1 for the changes of its own tools.
 */

import { expect, it } from "vitest";
import { APIS, type Api, type RequestOf } from "../../../../src/protocol/apis.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import {
  encodeResponse,
  readRequest,
  readRequestBody,
} from "../../../../src/protocol/request-frame.ts";
import type { Decision } from "../../../../src/state/model/decision.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { kafkaFixture } from "../../../support/kafka-fixtures.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { recordedCallsOf } from "../../protocol/recordings.ts";
import { clusterState } from "../cluster-state.ts";
import { decideAlterClientQuotas, decideAlterUserScramCredentials } from "../decisions.ts";
import { applyRecordedLog, recordedRecords } from "../recorded-log.ts";

type Altering = "alterClientQuotas" | "alterUserScramCredentials";

interface Step {
  readonly api: Altering;
  readonly requestHex: string;
  readonly responseHex: string;
  readonly records: readonly string[];
}

/** The result for the user "ep", whose salted password is empty: the name, a code and a message. */
const EMPTY_PASSWORD = {
  kafka: "036570ffff00",
  ours: `036570005d1f${Buffer.from("Invalid salted password length").toString("hex")}`,
};

function hexOf(records: readonly NewRecord[]): string[] {
  return records.map((each) => Buffer.from(encodeRecord(each)).toString("hex"));
}

function decide(api: Altering, body: object, view: MetadataView): Decision<object> {
  return api === "alterClientQuotas"
    ? decideAlterClientQuotas(body as RequestOf<"alterClientQuotas">, view)
    : decideAlterUserScramCredentials(body as RequestOf<"alterUserScramCredentials">, view);
}

/**
 * The recorded salted passwords are too short, which only Kafka 4.4 accepts. HMAC pads its key with
 * zeros, so a padded password still has the recorded keys.
 */
function withFullPasswords(body: RequestOf<Altering>): RequestOf<Altering> {
  if (!("upsertions" in body)) return body;
  const upsertions = body.upsertions.map((upsertion) => {
    if (upsertion.saltedPassword.length === 0) return upsertion;
    const saltedPassword = new Uint8Array(upsertion.mechanism === 2 ? 64 : 32);
    saltedPassword.set(upsertion.saltedPassword);
    return { ...upsertion, saltedPassword };
  });
  return { ...body, upsertions };
}

it.each<[Altering, number]>([
  ["alterClientQuotas", 43],
  ["alterUserScramCredentials", 14],
])("%s returns and writes what a Kafka controller did, for %i requests", (api, count) => {
  const state = clusterState([]);
  const steps = kafkaFixture<Step>("client-settings").filter((step) => step.api === api);
  expect(steps).toHaveLength(count);
  for (const [index, { requestHex, responseHex, records }] of steps.entries()) {
    const frame = readRequest(Buffer.from(requestHex, "hex"));
    const decision = decide(api, withFullPasswords(readRequestBody(api, frame)), state.view());
    const { version, correlationId } = frame;
    const answer = encodeResponse(
      APIS[api] as Api,
      version,
      correlationId,
      decision.response as never,
    );
    const ours = [Buffer.from(answer).toString("hex"), ...hexOf(decision.records)];
    expect(ours, `step ${index}`).toEqual([
      responseHex.replace(EMPTY_PASSWORD.kafka, EMPTY_PASSWORD.ours),
      ...records,
    ]);
    if (records.length > 0) {
      state.apply(...records.map((record) => decodeRecord(Buffer.from(record, "hex"))));
    }
  }
});

it.each<[Altering, number, number]>([
  ["alterClientQuotas", 159, 160],
  ["alterUserScramCredentials", 163, 163],
])("%s writes the records that Kafka 4.3.1 wrote at offset %i", (api, baseOffset, lastOffset) => {
  const store = new MemoryVersionedStore();
  applyRecordedLog(store);
  const [call] = recordedCallsOf(api);
  const { records } = decide(api, call!.request, new MetadataReader(store, baseOffset - 1));
  // Kafka's batches can contain a NoOpRecord that no request has caused.
  const written = recordedRecords(baseOffset, lastOffset + 2).filter(({ type }) => type !== "noOp");
  expect(hexOf(records)).toEqual(hexOf(written));
});
