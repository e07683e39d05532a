/** The name of each limit on the limits page. The type check fails if a limit has no name. */

import type * as limits from "../../src/limits/limits.ts";

export type LimitGroup = "CONNECTIONS" | "MEMORY" | "SIZE" | "WORK" | "RATE";

export const LIMIT_NAMES: { [Group in LimitGroup]: Record<keyof (typeof limits)[Group], string> } =
  {
    CONNECTIONS: {
      httpSendTimeoutMs: "HTTP send timeout",
      httpStallMs: "HTTP send timeout when memory is short",
      http: "HTTP connections",
      total: "Kafka connections",
      logins: "Logins in progress",
      ofVoters: "Voter connections",
      loginTimeoutMs: "Login timeout",
      idleTimeoutMs: "Idle timeout",
      unreadTimeoutMs: "Kafka send timeout",
    },
    MEMORY: {
      requestBufferBytes: "Kafka request buffers",
      largeRequestBytes: "Large requests",
      smallRequestBytes: "Small requests",
      waitingReadBytes: "Waiting reads",
      unsentResponseBytes: "Unread Kafka responses",
      cacheBytes: "Controller caches",
      stateBufferBytes: "Write buffers",
      planBytes: "Reassignment plans",
      raftRequestBytes: "Raft requests",
      raftResponseBytes: "Raft responses",
      relayedCallBytes: "Relayed requests",
      httpRequestBytes: "HTTP request bodies",
      httpResponseBytes: "HTTP responses",
      httpBrokerBytes: "HTTP responses to brokers",
      httpCacheBytes: "Gateway cache",
    },
    SIZE: {
      requestElements: "Elements per request",
      arrayElements: "Elements per array",
      requestStringBytes: "Strings per request",
      changeBytes: "Change size",
      responseBytes: "Response size",
      planBytes: "Plan size",
      watchPartBytes: "Updates while catching up",
      smallWatchPartBytes: "Updates when up to date",
      httpUrlBytes: "URL length",
      httpHeaders: "HTTP headers",
      httpBodyBytes: "HTTP body size",
      httpBodyValues: "Values per HTTP body",
    },
    WORK: {
      eventUnits: "Work per step",
      readBacklogMs: "Read queue timeout",
      requestUnits: "Work per request",
      waitingLogReads: "Waiting watchers",
      waitingBrokerReads: "Waiting brokers",
      invalidTokensPerSecond: "Invalid tokens",
      gatewayCalls: "Gateway calls",
      gatewayUnverifiedCalls: "Unverified gateway calls",
      gatewayPolls: "Gateway long polls",
      gatewayWaitMs: "Gateway queue timeout",
      gatewayChunkWaitMs: "Chunk timeout",
    },
    RATE: {
      changeBytesPerSecond: "Write rate",
      changeBurstMs: "Write burst",
      changeDelayMs: "Write delay",
      gatewayBytesPerSecond: "Gateway bandwidth",
      registryLookupsPerSecond: "Registry lookups",
      failedLoginsPerSecond: "Failed logins per account",
      failedLoginsOfAddressPerSecond: "Failed logins per address",
      logLinesPerSecond: "Log rate",
    },
  };
