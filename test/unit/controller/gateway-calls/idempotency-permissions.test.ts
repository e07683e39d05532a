/**
 * Retries with an idempotency key after a permission was revoked: they are refused and do not get
 * the stored response.
 */

import { beforeEach, describe, expect, it } from "vitest";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { acl } from "../../state/acls/acls.ts";
import { creation } from "../kafka/requests.ts";
import type { HttpClient } from "./http-client.ts";
import {
  clusterForKeys,
  committedLog,
  creationOf,
  keyed,
  type Write,
  written,
} from "./keyed-writes.ts";

let cluster: Cluster;
let admin: HttpClient;

beforeEach(() => {
  ({ cluster, admin } = clusterForKeys());
});

describe("revoked permissions", () => {
  let alice: HttpClient;

  beforeEach(() => {
    alice = admin.newClient("User:alice");
  });

  /** Changes with the permission that each requires. */
  const CHANGES: readonly (readonly [
    string,
    Omit<Write, "kind" | "sender">,
    number,
    string | null,
  ])[] = [
    [
      "createTopics",
      { api: "createTopics", body: creation("orders") },
      AclOperation.CREATE,
      "orders",
    ],
    [
      "deleteTopics",
      { api: "deleteTopics", body: { topics: [{ name: "kept" }], timeoutMs: 5000 } },
      AclOperation.DELETE,
      "kept",
    ],
    [
      "createPartitions",
      {
        api: "createPartitions",
        body: { topics: [{ name: "kept", count: 3, assignments: null }], timeoutMs: 5000 },
      },
      AclOperation.ALTER,
      "kept",
    ],
    [
      "incrementalAlterConfigs",
      {
        api: "incrementalAlterConfigs",
        body: {
          resources: [
            {
              resourceType: 2,
              resourceName: "kept",
              configs: [{ name: "retention.ms", configOperation: 0, value: "5" }],
            },
          ],
        },
      },
      AclOperation.ALTER_CONFIGS,
      "kept",
    ],
    [
      "alterClientQuotas",
      {
        api: "alterClientQuotas",
        body: {
          entries: [
            {
              entity: [{ entityType: "user", entityName: "bob" }],
              ops: [{ key: "request_percentage", value: 5 }],
            },
          ],
        },
      },
      AclOperation.ALTER_CONFIGS,
      null,
    ],
  ];

  function permissionFor(operation: number, topic: string | null) {
    return topic === null
      ? acl({ operation, resourceType: 4, resourceName: "kafka-cluster" })
      : acl({ operation, resourceName: topic });
  }

  function revoke(operation: number, topic: string | null): void {
    const { resourceType, resourceName, permissionType } = permissionFor(operation, topic);
    const filter = {
      resourceTypeFilter: resourceType,
      resourceNameFilter: resourceName,
      principalFilter: "User:alice",
      hostFilter: null,
      operation,
      permissionType,
    };
    const { body } = written(admin.written("deleteAcls", { filters: [filter] }));
    expect(
      (body as { filterResults: readonly { matchingAcls: readonly unknown[] }[] }).filterResults[0]
        ?.matchingAcls,
    ).toHaveLength(1);
  }

  it.each(CHANGES)(
    "A retry of %s is refused after the permission was revoked",
    (_, change, operation, topic) => {
      admin.written("createTopics", creation("kept"));
      admin.allow(permissionFor(operation, topic));
      const asked: Write = {
        kind: "write",
        sender: alice.sender,
        ...change,
        idempotency: keyed("k"),
      };
      const first = written(alice.ask(asked));
      expect(JSON.stringify(first.body)).toContain('"errorCode":0');
      expect(written(alice.ask(asked)).replayed).toBe(true);
      revoke(operation, topic);
      const { logEndOffset } = cluster.status(admin.target);
      const refused = alice.ask(asked);
      // TOPIC_AUTHORIZATION_FAILED or CLUSTER_AUTHORIZATION_FAILED, in the same form as without an
      // idempotency key.
      expect(JSON.stringify(refused)).toMatch(/"errorCode":(29|31)|CLUSTER_AUTHORIZATION_FAILED/);
      expect(refused).not.toHaveProperty("replayed");
      expect(alice.ask({ ...asked, idempotency: keyed("k", { asked: "another" }) })).toEqual(
        refused,
      );
      expect(cluster.status(admin.target).logEndOffset).toBe(logEndOffset);
    },
  );

  it("A retry gets the stored response after one of several permissions was revoked", () => {
    admin.allow(
      permissionFor(AclOperation.CREATE, "orders"),
      permissionFor(AclOperation.CREATE, "payments"),
    );
    const topics = ["orders", "payments"].flatMap((name) => creation(name).topics ?? []);
    const asked = creationOf(alice, "", keyed("k"), { topics });
    const first = written(alice.ask(asked));
    revoke(AclOperation.CREATE, "payments");
    admin.written("deleteTopics", { topics: [{ name: "orders" }], timeoutMs: 5000 });
    expect(written(alice.ask(asked))).toMatchObject({ body: first.body, replayed: true });
    const made = committedLog(cluster, admin.target).filter(({ type }) => type === "TOPIC_RECORD");
    expect(made).toHaveLength(2);
  });

  it("A retry with a revoked access token is refused", () => {
    admin.allow(permissionFor(AclOperation.CREATE, "orders"));
    const asked = creationOf(alice, "orders", keyed("k"));
    alice.ask(asked);
    admin.change({ what: "revoke", tokenId: "alice-token-" });
    expect(alice.ask(asked).kind).toBe("unauthenticated");
  });
});
