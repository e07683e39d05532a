/** Brokers whose response to DescribeLogDirs must not count as a report of empty disks. */

import { expect, test } from "vitest";
import { describeLogDirs } from "../../../../cli/sizes/describe-log-dirs.ts";
import type { KafkaBroker } from "../../../../client/quorate-client.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { serveSizes } from "./size-server.ts";

test.each([
  [
    "the principal lacks DESCRIBE permission on the cluster",
    "own",
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  ["it belongs to another cluster", "other", ErrorCode.NONE],
])("a broker gives no sizes if %s", async (reason, clusterId, errorCode) => {
  const port = await serveSizes(clusterId, errorCode);
  const listeners = [{ host: "127.0.0.1", port, security_protocol: "PLAINTEXT" }];
  const broker = { broker_id: 11, cluster_id: "own", is_fenced: false, listeners };
  expect(await describeLogDirs([broker as unknown as KafkaBroker], {})).toEqual({
    logDirs: new Map(),
    gaps: [
      `Cannot read the sizes of broker 11 (127.0.0.1:${port}: ${reason}).`,
      "--command-config sets the protocol and the credentials.",
    ],
  });
});

test("a listener named HTTP is not asked with Kafka's protocol, and needs no credentials", async () => {
  const port = await serveSizes("own", ErrorCode.NONE);
  const listeners = [{ name: "HTTP", host: "127.0.0.1", port, security_protocol: "PLAINTEXT" }];
  const broker = { broker_id: 11, cluster_id: "own", is_fenced: false, listeners };
  expect(await describeLogDirs([broker as unknown as KafkaBroker], {})).toEqual({
    logDirs: new Map(),
    gaps: ["Cannot read the sizes of broker 11 (HTTP listeners report none)."],
  });
});
