/** Handlers for client quotas, SCRAM credentials and delegation tokens. */

import { ErrorCode } from "../../../../base/error-code.ts";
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
import {
  type Handlers,
  LINEARIZABLE,
  localRead,
  mutation,
  type RequestContext,
} from "./handler.ts";

export const CLIENT_HANDLERS = {
  alterClientQuotas: mutation(
    (view, request) => decideAlterClientQuotas(request, view),
    LINEARIZABLE,
  ),
  alterUserScramCredentials: mutation(
    (view, request, { caller }, { settings }) =>
      decideAlterUserScramCredentials(request, view, (user) =>
        voterCredentialRefusal(settings.config, caller, user),
      ),
    LINEARIZABLE,
  ),
  describeUserScramCredentials: localRead((view, request, { caller }) => {
    if (caller.authorize(onCluster(AclOperation.DESCRIBE)))
      return describeUserScramCredentials(request, view);
    return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: null };
  }),
  createDelegationToken: mutation(
    (view, request, context, { settings, clock, prng }) =>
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
    LINEARIZABLE,
  ),
  renewDelegationToken: mutation(
    (view, request, context, { settings, clock }) =>
      decideRenewDelegationToken(request, view, {
        ...tokenContext(settings, clock, context),
        expiryTimeMs: settings.config.delegationTokenExpiryTimeMs,
      }),
    LINEARIZABLE,
  ),
  expireDelegationToken: mutation(
    (view, request, context, { settings, clock }) =>
      decideExpireDelegationToken(request, view, tokenContext(settings, clock, context)),
    LINEARIZABLE,
  ),
  describeDelegationToken: localRead((view, request, context, { settings, clock }) =>
    describeDelegationTokens(request, view, {
      ...tokenContext(settings, clock, context),
      version: context.version,
      authorize: (action) => context.caller.authorize(action),
    }),
  ),
} satisfies Handlers;

function tokenContext(
  { tokenHmacs }: Settings,
  clock: Pick<QuorumClock, "timeMs">,
  { caller, nowMs }: RequestContext,
): TokenContext {
  const { principal, mayRequestTokens } = caller;
  return { principal, mayRequestTokens, hmacs: tokenHmacs, nowMs: clock.timeMs(nowMs) };
}
