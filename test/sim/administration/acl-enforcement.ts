/**
 * Checks that ACLs are enforced: each administrator has a user whose ACLs no other client changes,
 * so its permissions are known after every acknowledged change. After a change with an unknown
 * outcome a new user takes its place.
 */

import {
  AclOperation,
  CLUSTER_NAME,
  PatternType,
  Permission,
  ResourceType,
} from "../../../src/protocol/acl-vocabulary.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { MetadataVersion } from "../../../src/state/features/metadata-version.ts";
import type { ForwardedUser } from "../clients/envelope-call.ts";
import { codesOf } from "../clients/response-error-codes.ts";
import type { Probe } from "../world/observation.ts";
import { type AclText, aclKey, PRESENT } from "../world/setting.ts";
import { creationOf } from "./acl-requests.ts";
import type { AdminClient } from "./admin-client.ts";
import type { Area } from "./area.ts";
import { PROBES, verdictOf } from "./probes.ts";

const AUTHORIZER = "authorizer.class.name";
/**
 * When this is set, resources without ACLs are open to every user, and ACLs of other users matter
 * too.
 */
const OPEN_BY_DEFAULT = "allow.everyone.if.no.acl.found";
const PROBES_PER_CHANGE = 3;
/** For this long a change may not have reached every controller. */
const RECENT_MS = 5000;

export class AclEnforcement implements Area {
  readonly #admin: AdminClient;
  readonly #isEnabled: boolean;
  #serial = 0;
  #address: readonly number[] = [];
  /** All ACLs that apply to the user; null while a change is in flight. */
  #rules: readonly AclText[] | null = [];
  /**
   * Counts the requested changes. The response to a probe that was sent before a change says
   * nothing afterwards.
   */
  #changes = 0;
  #changedAtMs = 0;
  /** The ACLs that the last change added or removed. */
  #lastChanged: readonly AclText[] = [];
  #probesLeft = 0;

  constructor(admin: AdminClient) {
    this.#admin = admin;
    const { properties } = admin.world.plan;
    this.#isEnabled = AUTHORIZER in properties && properties[OPEN_BY_DEFAULT] === "false";
    this.#startNewUser();
  }

  act(): void {
    if (!this.#isEnabled || this.#rules === null) return;
    if (this.#probesLeft > 0) {
      this.#probesLeft -= 1;
      this.#probe(this.#rules, this.#randomController());
    } else if (this.#rules.length >= 5) this.#startNewUser();
    else if (this.#rules.length > 0 && this.#admin.once(2)) this.#revoke(this.#rules);
    else this.#grant(this.#rules);
  }

  /**
   * Sends a probe at once: the new leader may not know yet that the last acknowledged change is
   * committed.
   */
  onNewLeader(controllerId: number): void {
    if (!this.#isEnabled || this.#rules === null) return;
    if (this.#admin.world.elapsedMs - this.#changedAtMs > RECENT_MS) return;
    for (const rule of this.#lastChanged) this.#probe(this.#rules, controllerId, rule);
  }

  get #principal(): string {
    return `User:guest-${this.#serial}`;
  }

  /** A prefix of resource names that no other user has. */
  get #resourcePrefix(): string {
    return `vault-${this.#serial}-`;
  }

  #startNewUser(): void {
    const { prng, world } = this.#admin;
    this.#serial = world.nextSerial();
    this.#address = [10, prng.below(2), 0, prng.below(3)];
    this.#rules = [];
    this.#changes += 1;
    this.#lastChanged = [];
    this.#probesLeft = PROBES_PER_CHANGE;
  }

  #grant(rules: readonly AclText[]): void {
    const admin = this.#admin;
    const added = Array.from({ length: 1 + admin.prng.below(2) }, () => this.#rule());
    const since = admin.world.committedEndOffset;
    this.#rules = null;
    this.#changes += 1;
    admin.ask(
      "createAcls",
      { creations: added.map(creationOf) },
      { controllerId: this.#leaderId },
      ({ results }) => {
        if (results.some(({ errorCode }) => errorCode !== 0)) {
          this.#startNewUser();
          return;
        }
        const changes = added.map((rule) => ({ key: aclKey(rule), value: PRESENT }));
        admin.acknowledged({ errorCode: 0 }, changes, since);
        this.#changesApplied([...rules, ...added], added);
      },
      () => this.#startNewUser(),
    );
  }

  #revoke(rules: readonly AclText[]): void {
    const admin = this.#admin;
    const revoked = admin.once(3) ? null : admin.pick(rules);
    const filter: NonNullable<RequestInit<"deleteAcls">["filters"]>[number] = {
      resourceTypeFilter: revoked?.resourceType ?? ResourceType.ANY,
      resourceNameFilter: revoked?.resourceName ?? null,
      patternTypeFilter: revoked?.patternType ?? PatternType.ANY,
      principalFilter: this.#principal,
      hostFilter: revoked?.host ?? null,
      operation: revoked?.operation ?? AclOperation.ANY,
      permissionType: revoked?.permissionType ?? Permission.ANY,
    };
    const removed = rules.filter((rule) => revoked === null || aclKey(rule) === aclKey(revoked));
    const since = admin.world.committedEndOffset;
    this.#rules = null;
    this.#changes += 1;
    admin.ask(
      "deleteAcls",
      { filters: [filter] },
      {
        controllerId: this.#leaderId,
        crashesController: admin.world.shouldInject("crashAfterRevocation"),
      },
      ({ filterResults }) => {
        if (filterResults[0]?.errorCode !== 0) {
          this.#startNewUser();
          return;
        }
        const changes = removed.map((rule) => ({ key: aclKey(rule), value: null }));
        admin.acknowledged({ errorCode: 0 }, changes, since);
        this.#changesApplied(
          rules.filter((rule) => !removed.includes(rule)),
          removed,
        );
      },
      () => this.#startNewUser(),
    );
  }

  #changesApplied(rules: readonly AclText[], lastChanged: readonly AclText[]): void {
    this.#rules = rules;
    this.#lastChanged = lastChanged;
    this.#changedAtMs = this.#admin.world.elapsedMs;
    this.#probesLeft = PROBES_PER_CHANGE;
  }

  /** An ACL for this user, or for all users on a resource of this user. */
  #rule(): AclText {
    const admin = this.#admin;
    const { LITERAL, PREFIXED } = PatternType;
    const operations = PROBES.map(({ operation }) => operation);
    const entry = {
      principal: this.#principal,
      host: this.#host(),
      operation: admin.once(2) ? AclOperation.ALL : admin.pick(operations),
      permissionType: admin.once(5) ? Permission.DENY : Permission.ALLOW,
    };
    const topic = { ...entry, resourceType: ResourceType.TOPIC };
    switch (admin.prng.below(6)) {
      case 0:
        return { ...topic, patternType: LITERAL, resourceName: `${this.#resourcePrefix}a` };
      case 1:
        return { ...topic, patternType: LITERAL, resourceName: "*" };
      case 2:
        // CREATE on the cluster allows creating every topic, so it is left out.
        return {
          ...entry,
          operation: admin.pick([
            AclOperation.ALTER,
            AclOperation.ALTER_CONFIGS,
            AclOperation.DESCRIBE,
          ]),
          resourceType: ResourceType.CLUSTER,
          patternType: LITERAL,
          resourceName: CLUSTER_NAME,
        };
      default: {
        // Shorter and longer prefixes of the same names; some also cover the resources of other
        // users.
        const resourceName = `${this.#resourcePrefix}a`.slice(0, admin.pick([1, 5, 6, -1, 99]));
        return { ...topic, patternType: PREFIXED, resourceName };
      }
    }
  }

  #host(): string {
    const admin = this.#admin;
    const hasBlocks = admin.world.plan.metadataVersion >= MetadataVersion.CIDR_ACLS;
    const own = this.#address.join(".");
    const [first, second] = this.#address;
    const block = hasBlocks ? `${first}.${second}.0.0/16` : own;
    return admin.pick(["*", "*", "*", "*", own, own, block, "10.9.9.9"]);
  }

  /** The actual leader, so that most changes succeed. */
  get #leaderId(): number {
    return this.#admin.world.leader?.id ?? this.#admin.controllerId;
  }

  #randomController(): number {
    const admin = this.#admin;
    return admin.once(3) ? 1 + admin.prng.below(admin.world.plan.controllers) : admin.controllerId;
  }

  /**
   * Sends a request that needs a permission, preferably one that the ACL `about` grants or denies.
   */
  #probe(rules: readonly AclText[], controllerId: number, about: AclText | null = null): void {
    const admin = this.#admin;
    const { world } = admin;
    const fitting = PROBES.filter((probe) => about === null || isAbout(about, probe));
    const { api, operation, onCluster, body } = admin.pick(fitting.length > 0 ? fitting : PROBES);
    const named = about === null ? admin.pick(["a", "a", "ab", "b"]) : "a";
    const name = onCluster ? CLUSTER_NAME : `${this.#resourcePrefix}${named}`;
    const byLeader = world.isWorkingLeader(controllerId);
    const user: ForwardedUser = {
      name: `guest-${this.#serial}`,
      address: this.#address,
      withToken: false,
    };
    const probe: Omit<Probe, "allowed"> = {
      principal: this.#principal,
      host: this.#address.join("."),
      operation,
      resourceType: onCluster ? ResourceType.CLUSTER : ResourceType.TOPIC,
      resourceName: name,
      rules,
      byLeader,
    };
    const changes = this.#changes;
    admin.ask(api, body(name), { user, controllerId }, (response) => {
      const allowed = verdictOf(codesOf(response));
      if (allowed !== null && changes === this.#changes)
        world.checker.probed({ ...probe, allowed });
    });
  }
}

function isAbout(
  { resourceType, operation }: AclText,
  probe: Pick<(typeof PROBES)[number], "operation" | "onCluster">,
): boolean {
  if ((resourceType === ResourceType.CLUSTER) !== probe.onCluster) return false;
  return operation === AclOperation.ALL || operation === probe.operation;
}
