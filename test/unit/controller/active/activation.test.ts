/** The records that a controller writes when it becomes active. */

import { describe, expect, it } from "vitest";
import { missingBootstrapRecords } from "../../../../src/controller/active/activation.ts";
import type { FormatDocument } from "../../../../src/controller/call-data/format-document.ts";
import { controllerConfig } from "../../../../src/controller/config/controller-config.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { StateUnderTest } from "../../state/records.ts";

const DOCUMENT: FormatDocument = {
  clusterId: "AAAAAAAAAAAAAAAAAAAAAA",
  controllers: [],
  metadataVersion: 26,
  features: { [ELR_FEATURE]: 1 },
  accessToken: null,
};

describe("bootstrap records", () => {
  it("the bootstrap records are written once, with min.insync.replicas from the controller's properties", () => {
    const state = new StateUnderTest();
    const config = controllerConfig({ "min.insync.replicas": "2" });
    const records = missingBootstrapRecords(state.view(), DOCUMENT, { config, nowMs: 1000 });
    expect(records.map(({ type, data }) => [type, data])).toEqual([
      ["beginTransaction", { name: "Bootstrap records" }],
      ["featureLevel", { name: "metadata.version", featureLevel: 26 }],
      ["featureLevel", { name: ELR_FEATURE, featureLevel: 1 }],
      ["config", { resourceType: 4, resourceName: "", name: "min.insync.replicas", value: "2" }],
      ["endTransaction", {}],
    ]);
    state.apply(...records);
    expect(missingBootstrapRecords(state.view(), DOCUMENT, { config, nowMs: 1000 })).toEqual([]);
  });

  it.each([
    [{}, "2"],
    [{ hasApacheDefaults: true }, "1"],
  ] as const)(
    "without the property, a document with %j gives min.insync.replicas=%s",
    (fields, value) => {
      const context = { config: controllerConfig(), nowMs: 1000 };
      const document = { ...DOCUMENT, ...fields };
      const records = missingBootstrapRecords(new StateUnderTest().view(), document, context);
      expect(records.filter(({ type }) => type === "config")).toMatchObject([{ data: { value } }]);
    },
  );
});

describe("the first access token", () => {
  it("the first access token is written within the bootstrap transaction", () => {
    const state = new StateUnderTest();
    const secretHash = "0123456789abcdef".repeat(4);
    const accessToken = { tokenId: "first-token-", principal: "User:admin", secretHash };
    const context = { config: controllerConfig(), nowMs: 1000 };
    const records = missingBootstrapRecords(state.view(), { ...DOCUMENT, accessToken }, context);
    expect(records.slice(-2).map(({ type }) => type)).toEqual(["accessToken", "endTransaction"]);
    state.apply(...records);
    expect(state.view().accessToken("first-token-")).toEqual({
      tokenId: "first-token-",
      principal: "User:admin",
      secretHash: Uint8Array.from(Buffer.from(secretHash, "hex")),
      description: "The token that the cluster was created with.",
      createdTimestampMs: 1000,
      expirationTimestampMs: -1,
      previousSecretHash: null,
      previousExpirationTimestampMs: -1,
    });
    expect(missingBootstrapRecords(state.view(), { ...DOCUMENT, accessToken }, context)).toEqual(
      [],
    );
  });
});
