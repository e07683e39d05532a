/**
 * ACLs of the common users, in all forms (KIP-11, KIP-290). They cover no resource of
 * acl-enforcement.ts, and no filter matches an ACL of its users.
 */

import {
  AclOperation,
  CLUSTER_NAME,
  PatternType,
  Permission,
  ResourceType,
} from "../../../src/protocol/acl-vocabulary.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { TOPIC_NAMES } from "../clients/client.ts";
import { type AclText, aclKey, PRESENT } from "../world/setting.ts";
import { type AdminClient, COMMON_USERS } from "./admin-client.ts";
import type { Area } from "./area.ts";

type Creation = NonNullable<RequestInit<"createAcls">["creations"]>[number];
type Filter = NonNullable<RequestInit<"deleteAcls">["filters"]>[number];

const HOSTS = ["*", "*", "10.1.0.0", "10.1.0.1", "10.1.0.0/16", "10.1.0.0/33"];
const UNKNOWN = 99;

export class AclRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const { prng } = this.#admin;
    const drawn = prng.below(8);
    if (drawn < 3) this.#create();
    else if (drawn < 4) this.#createWrongly();
    else if (drawn < 7) this.#delete();
    else this.#describe();
  }

  #create(): void {
    const admin = this.#admin;
    const acls = Array.from({ length: 1 + admin.prng.below(3) }, () => this.#acl());
    // Duplicates within a request create one ACL.
    const [first] = acls;
    if (first !== undefined && admin.once(3)) acls.push(first);
    const since = admin.world.committedEndOffset;
    admin.ask(
      "createAcls",
      { creations: acls.map(creationOf) },
      { user: admin.anyUser() },
      ({ results }) => {
        for (const [i, acl] of acls.entries()) {
          const result = results[i];
          if (result === undefined) continue;
          admin.acknowledged(result, [{ key: aclKey(acl), value: PRESENT }], since);
        }
      },
    );
  }

  #createWrongly(): void {
    const admin = this.#admin;
    const right = creationOf(this.#acl());
    const invalidRequests: Creation[] = [
      { ...right, resourceType: ResourceType.CLUSTER, resourceName: "another" },
      { ...right, resourceName: "" },
      { ...right, resourcePatternType: PatternType.MATCH },
      { ...right, operation: AclOperation.ANY },
      { ...right, operation: UNKNOWN },
      { ...right, principal: "nobody" },
      { ...right, host: "" },
    ];
    admin.ask(
      "createAcls",
      { creations: [right, admin.pick(invalidRequests)] },
      { user: admin.anyUser() },
    );
  }

  #delete(): void {
    const admin = this.#admin;
    const filters = Array.from({ length: 1 + admin.prng.below(2) }, () => this.#filter());
    const [first] = filters;
    // An ACL that two filters match is deleted once.
    if (first !== undefined && admin.once(3)) filters.push(first);
    if (admin.once(8)) filters.push({ ...this.#filter(), operation: UNKNOWN });
    const since = admin.world.committedEndOffset;
    admin.ask("deleteAcls", { filters }, { user: admin.anyUser() }, ({ filterResults }) => {
      for (const { errorCode, matchingAcls } of filterResults) {
        for (const acl of matchingAcls) {
          admin.acknowledged({ errorCode }, [{ key: aclKey(acl), value: null }], since);
        }
      }
    });
  }

  #describe(): void {
    const admin = this.#admin;
    const randomController = 1 + admin.prng.below(admin.world.plan.controllers);
    admin.ask("describeAcls", this.#filter(), { controllerId: randomController });
  }

  #acl(): AclText {
    const admin = this.#admin;
    const entry = {
      principal: admin.once(10) ? "User:*" : `User:${admin.pick(COMMON_USERS)}`,
      host: admin.pick(HOSTS),
      operation: admin.pick([
        AclOperation.ALL,
        AclOperation.READ,
        AclOperation.CREATE,
        AclOperation.ALTER,
        AclOperation.DESCRIBE,
        AclOperation.ALTER_CONFIGS,
      ]),
      permissionType: admin.once(3) ? Permission.DENY : Permission.ALLOW,
    };
    const { LITERAL, PREFIXED } = PatternType;
    const { TOPIC, CLUSTER, GROUP, USER } = ResourceType;
    const name = admin.pick(TOPIC_NAMES);
    const isForAll = entry.principal === "User:*";
    const kind = isForAll ? 0 : admin.prng.below(6);
    if (kind === 1 || kind === 2) {
      const resourceName = name.slice(0, 1 + admin.prng.below(name.length));
      return { ...entry, resourceType: TOPIC, patternType: PREFIXED, resourceName };
    }
    if (kind === 3) {
      return { ...entry, resourceType: CLUSTER, patternType: LITERAL, resourceName: CLUSTER_NAME };
    }
    if (kind === 4) {
      return {
        ...entry,
        resourceType: admin.pick([TOPIC, GROUP]),
        patternType: LITERAL,
        resourceName: "*",
      };
    }
    if (kind === 5) {
      const operation = admin.pick([AclOperation.CREATE_TOKENS, AclOperation.DESCRIBE_TOKENS]);
      const resourceName = `User:${admin.pick(COMMON_USERS)}`;
      return { ...entry, operation, resourceType: USER, patternType: LITERAL, resourceName };
    }
    return { ...entry, resourceType: TOPIC, patternType: LITERAL, resourceName: name };
  }

  /** Always names a common user, or exactly one resource. */
  #filter(): Required<Filter> {
    const admin = this.#admin;
    const namesUser = admin.once(2);
    const { ANY, MATCH, LITERAL, PREFIXED } = PatternType;
    const patternTypeFilter = namesUser ? admin.pick([ANY, MATCH, LITERAL, PREFIXED]) : LITERAL;
    return {
      resourceTypeFilter: namesUser && admin.once(2) ? ResourceType.ANY : ResourceType.TOPIC,
      resourceNameFilter: namesUser && admin.once(2) ? null : admin.pick(TOPIC_NAMES),
      patternTypeFilter,
      principalFilter: namesUser ? `User:${admin.pick(COMMON_USERS)}` : null,
      hostFilter: admin.once(4) ? admin.pick(HOSTS) : null,
      operation: admin.once(3)
        ? admin.pick([AclOperation.ALL, AclOperation.READ])
        : AclOperation.ANY,
      permissionType: admin.pick([
        Permission.ANY,
        Permission.ANY,
        Permission.DENY,
        Permission.ALLOW,
      ]),
    };
  }
}

export function creationOf({ patternType, ...acl }: AclText): Creation {
  return { ...acl, resourcePatternType: patternType };
}
