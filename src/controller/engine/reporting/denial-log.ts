/** Collects a log line for each denied permission, with the fields of Kafka's authorizer log. */

import { LogThrottle } from "../../../limits/log-throttle.ts";
import { AclOperation, nameOf, ResourceType } from "../../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction, PrincipalAndHost } from "../../../state/acls/authorizer.ts";
import { type Rule, ruleText } from "../../../state/acls/standard-authorizer.ts";
import { clipped, EventLines, type LogFields } from "./event-lines.ts";

interface Denial {
  /** For example "CreateTopics". */
  readonly request: string;
  /** Undefined for Kafka requests. */
  readonly requestId: string | undefined;
  readonly subject: PrincipalAndHost;
  readonly action: AuthorizedAction;
  readonly rule: Rule;
}

const MAX_PER_EVENT = 50;

const RESOURCE_NAMES: Readonly<Record<number, string>> = {
  [ResourceType.TOPIC]: "Topic",
  [ResourceType.GROUP]: "Group",
  [ResourceType.CLUSTER]: "Cluster",
  [ResourceType.TRANSACTIONAL_ID]: "TransactionalId",
  [ResourceType.DELEGATION_TOKEN]: "DelegationToken",
  [ResourceType.USER]: "User",
};

export class DenialLog extends EventLines<Denial> {
  readonly #throttle = new LogThrottle();

  constructor() {
    super(MAX_PER_EVENT, fieldsOf);
  }

  /** Like `take`, but without the lines that exceed the rate of their principal. */
  takeWithinRate(nowMs: number): readonly LogFields[] {
    const taken = this.take();
    if (taken.length === 0) return taken;
    return taken
      .map((line) => this.#throttle.admit(String(line.principal), line, nowMs))
      .filter((line) => line !== null);
  }
}

function fieldsOf({ request, requestId, subject, action, rule }: Denial): LogFields {
  const resourceType = RESOURCE_NAMES[action.resourceType] ?? "Unknown";
  return {
    ...(requestId === undefined ? {} : { requestId: clipped(requestId) }),
    principal: clipped(subject.principal),
    operation: nameOf(AclOperation, action.operation),
    host: subject.host,
    resource: clipped(`${resourceType}:LITERAL:${action.resourceName}`),
    request,
    resourceRefCount: 1,
    rule: clipped(ruleText(rule)),
  };
}
