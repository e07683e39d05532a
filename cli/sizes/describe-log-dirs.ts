// Asks brokers for their log directories.

import type { KafkaBroker } from "../../client/quorate-client.ts";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import {
  array,
  bool,
  type Decoded,
  int16,
  int32,
  int64,
  schema,
  string,
} from "../../src/protocol/schema/schema.ts";
import { askBrokers } from "../command/ask-brokers.ts";
import { type LogDir, type LogDirs, logDirOf, partitionName } from "./log-dirs.ts";

const describeLogDirsRequest = schema("DescribeLogDirsRequest", "4-5", "4+", {
  topics: array(
    "4+",
    { topic: string("4+"), partitions: array("4+", "int32") },
    { nullable: "4+" },
  ),
});

/**
 * Kafka 4.4.0's DescribeLogDirs response, from the first version that has volume sizes (KIP-827).
 * It is defined here because only brokers serve it.
 */
export const describeLogDirsResponse = schema("DescribeLogDirsResponse", "4-5", "4+", {
  throttleTimeMs: int32("4+"),
  errorCode: int16("4+"),
  results: array("4+", {
    errorCode: int16("4+"),
    logDir: string("4+"),
    topics: array("4+", {
      name: string("4+"),
      partitions: array("4+", {
        partitionIndex: int32("4+"),
        partitionSize: int64("4+"),
        offsetLag: int64("4+"),
        isFutureKey: bool("4+"),
      }),
    }),
    totalBytes: int64("4+"),
    usableBytes: int64("4+"),
    isCordoned: bool("5+"),
  }),
});

const DESCRIBE_LOG_DIRS = {
  key: 35,
  name: "DescribeLogDirs",
  forwardable: false,
  request: describeLogDirsRequest,
  response: describeLogDirsResponse,
};

/** See `askBrokers`. */
export async function describeLogDirs(
  brokers: readonly KafkaBroker[],
  { commandConfig }: { readonly commandConfig?: string },
  ids?: ReadonlySet<number>,
): Promise<{ logDirs: LogDirs; gaps: readonly string[] }> {
  const question = {
    subject: "the sizes",
    api: DESCRIBE_LOG_DIRS,
    requestFor: () => ({ topics: null }),
    answerOf: logDirsOf,
  };
  const { answers, gaps } = await askBrokers(brokers, question, commandConfig, ids);
  return { logDirs: answers, gaps };
}

function logDirsOf({
  errorCode,
  results,
}: Decoded<typeof describeLogDirsResponse.fields>): LogDir[] {
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    throw new Error("the principal lacks DESCRIBE permission on the cluster");
  if (errorCode !== ErrorCode.NONE) throw new Error(errorName(errorCode));
  return results
    .filter((result) => result.errorCode === ErrorCode.NONE)
    .map(({ topics, totalBytes, usableBytes, isCordoned }) => {
      const partitions = topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, partitionSize, isFutureKey }) => ({
          partition: partitionName({ topic_name: name, partition_id: partitionIndex }),
          size: Number(partitionSize),
          isFuture: isFutureKey,
        })),
      );
      return logDirOf(
        { partitions, totalBytes: Number(totalBytes), usableBytes: Number(usableBytes) },
        isCordoned,
      );
    });
}
