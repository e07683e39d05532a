/** Each controller registers itself, and its registration limits the upgrades of features. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { SUPPORTED_FEATURES } from "../../../../src/state/features/features.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";

const UPGRADE = {
  featureUpdates: [{ feature: "share.version", maxVersionLevel: 1, upgradeType: 1 }],
};

function registrations(cluster: Cluster) {
  return cluster.parts(cluster.leader()).metadata.committedView().controllers();
}

function formatted(): Cluster {
  const cluster = new Cluster({ seed: 5, metadataVersion: 33 });
  cluster.format();
  return cluster;
}

test("a voter that has never run is not registered, and prevents upgrades until it registers itself", () => {
  const cluster = new Cluster({ seed: 5 });
  const format = (id: number) => cluster.api(id, { kind: "format", document: cluster.document });
  for (const id of [1, 2]) format(id);
  const stream = cluster.connect(cluster.leader());
  cluster.run(10_000);
  expect(registrations(cluster).map(({ controllerId }) => controllerId)).toEqual([1, 2]);
  expect(stream.call("updateFeatures", UPGRADE)).toMatchObject({
    errorCode: ErrorCode.INVALID_UPDATE_VERSION,
    errorMessage: expect.stringContaining("controller 3 has not registered, and may not support"),
  });
  format(3);
  cluster.runUntil(() => registrations(cluster).length === 3, "controller 3 is registered");
  expect(registrations(cluster)[2]).toMatchObject({
    endpoints: [{ name: "CONTROLLER", host: "127.0.0.1", port: 9095, securityProtocol: 0 }],
    features: SUPPORTED_FEATURES,
  });
  expect(stream.call("updateFeatures", UPGRADE).errorCode).toBe(0);
});

test("the ranges of an older build limit upgrades until that controller runs a newer one", () => {
  const cluster = formatted();
  const controllerId = (cluster.leader() % 3) + 1;
  cluster.kill(controllerId);
  const features = [{ name: "metadata.version", minSupportedVersion: 21, maxSupportedVersion: 33 }];
  cluster.callAsPeer(cluster.leader(), "controllerRegistration", { controllerId, features });
  const stream = cluster.connect(cluster.leader());
  cluster.run(20_000);
  expect(stream.call("updateFeatures", UPGRADE).errorMessage).toContain(
    `Controller ${controllerId} does not support this feature.`,
  );
  cluster.start(controllerId);
  cluster.run(3000);
  expect(stream.call("updateFeatures", UPGRADE).errorCode).toBe(0);
});

test("running controllers restore registrations that a client has replaced, and a restart writes none", () => {
  const cluster = formatted();
  const stream = cluster.connect(cluster.leader());
  for (const controllerId of cluster.ids) stream.call("controllerRegistration", { controllerId });
  cluster.run(6000);
  const restored = registrations(cluster);
  expect(restored.map(({ features }) => features)).toEqual(
    cluster.ids.map(() => SUPPORTED_FEATURES),
  );
  for (const id of cluster.ids) cluster.start(id);
  cluster.run(10_000);
  expect(registrations(cluster)).toEqual(restored);
});

test("a voter cannot be unregistered, and an observer registers again while it runs", () => {
  const cluster = new Cluster({
    seed: 5,
    controllers: 4,
    metadataVersion: 33,
    ownFormat: (shared, id) =>
      ownFormat(shared, id, id < 4 ? "initial" : "leader", shared.controllers.slice(0, 3)),
  });
  const stream = cluster.connect(cluster.leader());
  const unregister = (controllerId: number) =>
    stream.call("unregisterController", { controllerId });
  cluster.run(3000);
  const followerId = (cluster.leader() % 3) + 1;
  expect(unregister(followerId)).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: `Controller ${followerId} is a voter. Remove it from the voters first.`,
  });
  expect(unregister(4).errorCode).toBe(0);
  cluster.run(6000);
  cluster.kill(4);
  expect(unregister(4).errorCode).toBe(0);
  cluster.run(6000);
  expect(unregister(4).errorCode).toBe(ErrorCode.CONTROLLER_ID_NOT_REGISTERED);
});
