/** Handlers for ACLs. */

import { decideCreateAcls } from "../../../../state/acls/decide-create-acls.ts";
import { decideDeleteAcls } from "../../../../state/acls/decide-delete-acls.ts";
import { describeAcls } from "../../../../state/acls/describe-acls.ts";
import { type Handlers, LINEARIZABLE, localRead, mutation } from "./handler.ts";

export const ACL_HANDLERS = {
  createAcls: mutation((view, request, _context, { prng, settings }) => {
    const { authorizerEnabled } = settings.config;
    return decideCreateAcls(request, view, { prng, authorizerEnabled });
  }, LINEARIZABLE),
  deleteAcls: mutation(
    (view, request, _context, { settings }) => decideDeleteAcls(request, view, settings.config),
    LINEARIZABLE,
  ),
  describeAcls: localRead((view, request, _context, { settings }) =>
    describeAcls(request, view, settings.config),
  ),
} satisfies Handlers;
