/** Routes that list and alter the quotas of users, client ids and IP addresses. */

import * as v from "valibot";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { allowedQuotas } from "../../../../src/state/quotas/decide-alter-client-quotas.ts";
import { requireNoError } from "../../http/kafka-error.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { areDistinct, boolean, fields, listOf, text } from "../../routing/input.ts";
import { consistencyQuery, pageOf, pageQuery } from "../../routing/parameters.ts";
import { type Route, route } from "../../routing/route.ts";
import { SECURITY_SCHEMAS } from "../../schemas/security-schemas.ts";

const QUOTAS = `${CLUSTER}/client-quotas`;
const ENTITY_TYPES = ["user", "client-id", "ip"] as const;

const entityName = v.optional(v.nullable(text(32_767)));
const entity = v.pipe(
  fields({ user: entityName, "client-id": entityName, ip: entityName }),
  v.check(
    (given) => ENTITY_TYPES.some((type) => given[type] !== undefined),
    `must have at least one of ${ENTITY_TYPES.join(", ")}; null means the default entity`,
  ),
);

const list = route({
  method: "GET",
  path: QUOTAS,
  operationId: "listClientQuotas",
  client: "quotas.list",
  tag: "Quotas",
  summary: "List client quotas",
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of client quotas.",
      schema: SECURITY_SCHEMAS.KafkaClientQuotaList,
    },
  },
  permission: { operation: "DESCRIBE_CONFIGS", resourceType: "CLUSTER", resource: "cluster" },
  async handle(call) {
    const read = { what: "quotas", page: pageOf(call.query) } as const;
    const { quotas, next } = await call.quorumClient.read(read);
    const data = quotas.map((quota) => ({
      kind: "KafkaClientQuota" as const,
      cluster_id: call.clusterId,
      entity: Object.fromEntries(quota.entity.map((part) => [part.entityType, part.entityName])),
      quota_name: quota.key,
      value: quota.value,
    }));
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaClientQuotaList", [], "client-quotas", data, link));
  },
});

const alter = route({
  method: "POST",
  path: `${QUOTAS}:alter`,
  operationId: "alterClientQuotas",
  client: "quotas.alter",
  tag: "Quotas",
  summary: "Alter the quotas of an entity",
  description: "The changes are atomic. A null value removes the quota.",
  body: fields({
    entity,
    quotas: v.pipe(
      listOf(
        fields({
          name: text(249),
          value: v.nullable(
            v.pipe(v.number("must be a number or null"), v.finite("must be a number or null")),
          ),
        }),
      ),
      v.minLength(1, "must have at least one entry"),
      v.check(
        (quotas) => areDistinct(quotas, ({ name }) => name),
        "must not have duplicate quota names",
      ),
    ),
    validate_only: v.optional(boolean, false),
  }),
  responses: { 204: { description: "Changed.", schema: null } },
  errors: { 40002: "The entity, the name of a quota or its value is invalid." },
  permission: { operation: "ALTER_CONFIGS", resourceType: "CLUSTER", resource: "cluster" },
  async handle(call) {
    const { entity: given, quotas, validate_only: validateOnly } = call.body;
    const parts = ENTITY_TYPES.flatMap((entityType) => {
      const name = given[entityType];
      return name === undefined ? [] : [{ entityType, entityName: name }];
    });
    const ops = quotas.map(({ name, value }) => ({
      key: name,
      value: value ?? 0,
      remove: value === null,
    }));
    const request = { entries: [{ entity: parts, ops }], validateOnly };
    const options = { idempotent: validateOnly };
    const { entries } = await call.quorumClient.write("alterClientQuotas", request, options);
    const [altered] = entries;
    if (altered === undefined) throw new Error("Cannot read the response: it has no entity");
    const { errorCode, errorMessage } = altered;
    const allowed = allowedQuotas({ isIp: given.ip !== undefined });
    const hasUnknownName = ops.some(({ key, remove }) => !remove && !allowed.has(key));
    const needsNames = errorCode === ErrorCode.INVALID_REQUEST && hasUnknownName;
    requireNoError(errorCode, needsNames ? withAllowedNames(errorMessage ?? "") : errorMessage);
    return call.noContent();
  },
});

function withAllowedNames(message: string): string {
  const names = (isIp: boolean): string => [...allowedQuotas({ isIp }).keys()].join(", ");
  return `${message.replace(/\.$/, "")}. Allowed: ${names(false)}; for an ip entity ${names(true)}.`;
}

export const quotaRoutes: readonly Route[] = [list, alter];
