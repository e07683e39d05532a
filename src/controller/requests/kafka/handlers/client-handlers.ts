/** Handlers for client quotas, SCRAM credentials and delegation tokens. */

import { ErrorCode } from "../../../../base/error-code.ts";
import { SeededSet } from "../../../../base/seeded-keys.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { decideAlterUserScramCredentials } from "../../../../state/credentials/decide-alter-user-scram-credentials.ts";
import { decideCreateDelegationToken } from "../../../../state/credentials/decide-create-delegation-token.ts";
import {
  decideExpireDelegationToken,
  decideRenewDelegationToken,
} from "../../../../state/credentials/decide-token-expiry.ts";
import { describeDelegationTokens } from "../../../../state/credentials/describe-delegation-tokens.ts";
import { describeUserScramCredentials } from "../../../../state/credentials/describe-user-scram-credentials.ts";
import type { TokenContext } from "../../../../state/credentials/token-rules.ts";
import { decideAlterClientQuotas } from "../../../../state/quotas/decide-alter-client-quotas.ts";
import type { Settings } from "../../../config/settings.ts";
import type { QuorumClock } from "../../../quorum/peers/quorum-clock.ts";
import { onCluster } from "../../authorization/authorization.ts";
import { voterCredentialRefusal } from "../../authorization/voter-rights.ts";
import { quotaOf, userOf } from "../../dispatch/resource-names.ts";
import type { Declarations } from "./declaration.ts";
import { localRead, mutation, type RequestContext } from "./handler.ts";

export const CLIENT_APIS = {
  alterClientQuotas: {
    permission: "ALTER_CONFIGS",
    lane: "client",
    resources: ({ entries }) => entries.map(({ entity }) => quotaOf(entity)),
    batch: { recordTypes: ["clientQuota"], results: ({ entries }) => entries },
    errorBody: ({ entries }, error) => ({
      entries: entries.map(({ entity }) => ({ entity, ...error })),
    }),
    hasGenericErrorText: true,
    handle: mutation((view, request) => decideAlterClientQuotas(request, view)),
  },
  alterUserScramCredentials: {
    permission: "ALTER",
    lane: "client",
    resources: ({ deletions, upsertions }) => [...deletions, ...upsertions].map(userOf),
    batch: {
      recordTypes: ["userScramCredential", "removeUserScramCredential"],
      results: ({ results }) => results,
    },
    errorBody({ deletions, upsertions }, error) {
      const users = new SeededSet([...deletions, ...upsertions].map(({ name }) => name));
      return { results: [...users].sort().map((user) => ({ user, ...error })) };
    },
    handle: mutation((view, request, { caller }, { settings }) =>
      decideAlterUserScramCredentials(request, view, (user) =>
        voterCredentialRefusal(settings.config, caller, user),
      ),
    ),
  },
  describeUserScramCredentials: {
    permission: "per-resource",
    lane: "read",
    handle: localRead((view, request, { caller }) => {
      if (caller.authorize(onCluster(AclOperation.DESCRIBE)))
        return describeUserScramCredentials(request, view);
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: null };
    }),
  },
  // A token's owner and renewers need no ACL. For other callers, the handlers check the ACLs.
  createDelegationToken: {
    permission: "none",
    lane: "client",
    resources: ({ ownerPrincipalName: name }) => (name === null ? [] : [userOf({ name })]),
    // Kafka responds with the anonymous principal when it has not determined the requester.
    errorBody: (_request, { errorCode }, version) => ({
      errorCode,
      principalType: "User",
      principalName: "ANONYMOUS",
      ...(version >= 3 && {
        tokenRequesterPrincipalType: "User",
        tokenRequesterPrincipalName: "ANONYMOUS",
      }),
      issueTimestampMs: -1n,
      expiryTimestampMs: -1n,
      maxTimestampMs: -1n,
    }),
    handle: mutation((view, request, context, { settings, clock, prng }) =>
      decideCreateDelegationToken(request, view, {
        ...tokenContext(settings, clock, context),
        prng,
        version: context.version,
        maxLifetimeMs: settings.config.delegationTokenMaxLifetimeMs,
        expiryTimeMs: settings.config.delegationTokenExpiryTimeMs,
        maxTokens: settings.config.delegationMaxTokens,
        maxRenewersBytes: settings.config.delegationMaxRenewersBytes,
        authorize: (action) => context.caller.authorize(action),
      }),
    ),
  },
  renewDelegationToken: {
    permission: "none",
    lane: "client",
    resources: (_request, tokenId) => [`DelegationToken:${tokenId}`],
    handle: mutation((view, request, context, { settings, clock }) =>
      decideRenewDelegationToken(request, view, {
        ...tokenContext(settings, clock, context),
        expiryTimeMs: settings.config.delegationTokenExpiryTimeMs,
      }),
    ),
  },
  expireDelegationToken: {
    permission: "none",
    lane: "client",
    resources: (_request, tokenId) => [`DelegationToken:${tokenId}`],
    handle: mutation((view, request, context, { settings, clock }) =>
      decideExpireDelegationToken(request, view, tokenContext(settings, clock, context)),
    ),
  },
  describeDelegationToken: {
    permission: "none",
    lane: "read",
    handle: localRead((view, request, context, { settings, clock }) =>
      describeDelegationTokens(request, view, {
        ...tokenContext(settings, clock, context),
        version: context.version,
        authorize: (action) => context.caller.authorize(action),
      }),
    ),
  },
} satisfies Declarations;

function tokenContext(
  { tokenHmacs }: Settings,
  clock: Pick<QuorumClock, "timeMs">,
  { caller, nowMs }: RequestContext,
): TokenContext {
  const { principal, mayRequestTokens } = caller;
  return { principal, mayRequestTokens, hmacs: tokenHmacs, nowMs: clock.timeMs(nowMs) };
}
