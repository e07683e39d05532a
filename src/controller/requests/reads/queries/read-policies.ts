/** Reads of topic policies, of the protection of a topic, and of existing violations. */

import * as v from "valibot";
import { shortText } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { findingViolations } from "../../../../state/policies/existing-violations.ts";
import { protectionOf, readingPolicies } from "../../../../state/policies/policy-set.ts";
import { PAGE } from "../../../call-data/api.ts";
import { onTopic } from "../../authorization/authorization.ts";
import { PositionReader } from "./page-position.ts";
import { takePage } from "./paging.ts";
import { metadataRead, topicVisibility } from "./read-entry.ts";
import { describeCluster, readAllMetadata } from "./read-permissions.ts";

export const policyReads = {
  policies: metadataRead({
    input: { page: PAGE },
    permission: describeCluster,
    *run(view, { page: { after, limit } }) {
      const afterName = after === null ? "" : new PositionReader(after).text();
      const rest = (yield* readingPolicies(view)).policies.filter(({ name }) => name > afterName);
      const { items, next } = yield* takePage(rest, { limit, positionOf: ({ name }) => [name] });
      return { policies: items, next };
    },
  }),
  /** `protection` is null for an unknown topic. */
  "topic-protection": metadataRead({
    input: { name: shortText },
    permission: ({ name }) => onTopic(AclOperation.DESCRIBE, name),
    *run(view, { name }, { timeMs }) {
      const topic = view.topicByName(name);
      return {
        protection: topic && protectionOf(view, yield* readingPolicies(view), topic, timeMs),
      };
    },
  }),
  /** The exemptions that have not expired, sorted by topic name. */
  exemptions: metadataRead({
    input: {},
    permission: describeCluster,
    *run(view, _, context) {
      const { isVisible } = yield* topicVisibility(context, AclOperation.DESCRIBE);
      const exemptions: { topic: string; expirationMs: number }[] = [];
      for (const [topicId, expirationMs] of (yield* readingPolicies(view)).exemptions) {
        const topic = view.topicById(topicId)?.name;
        if (topic !== undefined && expirationMs > context.timeMs && isVisible(topic))
          exemptions.push({ topic, expirationMs });
        yield;
      }
      return { exemptions: exemptions.sort((a, b) => (a.topic < b.topic ? -1 : 1)) };
    },
  }),
  /**
   * Searches part of the topics for violations of one policy, or of all. The last part also returns
   * the policies, so that their caps can be compared with the totals.
   */
  "policy-violations": metadataRead({
    input: { policyName: v.nullable(shortText), from: v.nullable(shortText) },
    permission: readAllMetadata,
    *run(view, { policyName, from }) {
      const { policies: all } = yield* readingPolicies(view);
      const policies = all.filter(({ name }) => name === (policyName ?? name));
      const part = yield* findingViolations(view, { policies, all }, from ?? "");
      return { ...part, policies: part.next === null ? policies : [] };
    },
  }),
};
