/** UpdateFeatures, SASL and ApiVersions in a cluster. */

import { beforeEach, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { ResponseOf } from "../../../../src/protocol/apis.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { kafkaFixture } from "../../../support/kafka-fixtures.ts";
import { joinBroker } from "../kafka/requests.ts";

let cluster: Cluster;
let leader: number;
let stream: Stream;

beforeEach(() => {
  cluster = new Cluster({ seed: 11 });
  cluster.format();
  leader = cluster.leader();
  stream = cluster.connect(leader);
});

function update(
  feature: string,
  maxVersionLevel: number,
  { to = stream, upgradeType = 1, timeoutMs = 60_000 } = {},
): ResponseOf<"updateFeatures"> {
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType }];
  return to.call("updateFeatures", { featureUpdates, timeoutMs });
}

function finalized(of: Stream): Map<string, number> {
  const { finalizedFeatures } = of.call("apiVersions", {
    clientSoftwareName: "test",
    clientSoftwareVersion: "1",
  });
  return new Map(finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
}

test("an updated feature level is finalized on every controller", () => {
  joinBroker(cluster, stream);
  expect(update("metadata.version", 33)).toMatchObject({ errorCode: 0, errorMessage: null });
  expect(update("group.version", 0, { upgradeType: 2 })).toMatchObject({ errorCode: 0 });
  cluster.run(1000);
  for (const id of cluster.ids) {
    expect(finalized(cluster.connect(id))).toEqual(
      new Map([
        ["kraft.version", 1],
        ["metadata.version", 33],
        ["transaction.version", 2],
      ]),
    );
  }
});

test("UpdateFeatures refuses a level that a broker does not support", () => {
  joinBroker(cluster, stream);
  expect(update("share.version", 1)).toMatchObject({
    errorCode: ErrorCode.INVALID_UPDATE_VERSION,
    errorMessage:
      "The update failed for all features since the following feature had an error: Invalid update version 1 for feature share.version. Broker 101 does not support this feature.",
  });
  expect(finalized(stream).has("share.version")).toBe(false);
});

test("UpdateFeatures ignores its timeout, and needs the active controller", () => {
  expect(update("share.version", 1, { timeoutMs: 0 })).toMatchObject({ errorCode: 0 });
  const follower = cluster.connect(cluster.ids.find((id) => id !== leader) ?? 0);
  expect(update("share.version", 0, { to: follower, upgradeType: 2 })).toMatchObject({
    errorCode: ErrorCode.NOT_CONTROLLER,
  });
});

test.each([0, 1, 2])(
  "SaslAuthenticate version %i is refused with ILLEGAL_SASL_STATE",
  (version) => {
    const answer = stream.call("saslAuthenticate", { authBytes: Uint8Array.of(1) }, version);
    expect(answer).toEqual({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      errorMessage: "SaslAuthenticate request received after successful authentication",
      authBytes: new Uint8Array(0),
      sessionLifetimeMs: 0n,
    });
  },
);

test.each([0, 1])("SaslHandshake version %i is refused with ILLEGAL_SASL_STATE", (version) => {
  expect(stream.call("saslHandshake", { mechanism: "PLAIN" }, version)).toEqual({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    mechanisms: [],
  });
});

interface RecordedVersions {
  readonly version: number;
  readonly answer: Partial<ResponseOf<"apiVersions">>;
}

test.each(kafkaFixture<RecordedVersions>("api-versions"))(
  "ApiVersions version $version equals that of a Kafka controller",
  ({ version, answer }) => {
    const request = { clientSoftwareName: "a", clientSoftwareVersion: "1" };
    const ours = stream.call("apiVersions", request, version);
    const byName = (a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1);
    const { supportedFeatures = [], finalizedFeatures = [], zkMigrationReady = false } = answer;
    expect(ours.apiKeys).toEqual(answer.apiKeys);
    expect(ours.supportedFeatures.toSorted(byName)).toEqual(
      supportedFeatures.map((range) =>
        range.name === "metadata.version" ? { ...range, minVersion: 21 } : range,
      ),
    );
    expect(ours.finalizedFeatures.toSorted(byName)).toEqual(finalizedFeatures);
    const { errorCode, throttleTimeMs = 0 } = answer;
    expect(ours).toMatchObject({ errorCode, throttleTimeMs, zkMigrationReady });
  },
);
