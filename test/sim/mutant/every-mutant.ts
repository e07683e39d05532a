/** All planted bugs. */

import { withDeployments } from "../deployments/deployments.ts";
import { withReplacedDisks } from "../disks/disk-plan.ts";
import { withFencingRules } from "../fencing/fencing-plan.ts";
import { withUnevenTopics } from "../min-isr/min-isr-plan.ts";
import { withParking } from "../parking/parking-plan.ts";
import type { Plan } from "../plan.ts";
import { withPreferredLeaders } from "../preference/preference-plan.ts";
import { withRestores } from "../restore/restore-plan.ts";
import { withVoterChanges } from "../voters/voter-plan.ts";
import { ADMINISTRATION_MUTANTS } from "./administration.ts";
import { ATTACK_MUTANTS } from "./attacks.ts";
import { DAMAGE_MUTANTS } from "./damage.ts";
import { DEPLOYMENT_MUTANTS } from "./deployments.ts";
import { DISK_MUTANTS } from "./disks.ts";
import { DOUBLE_FAULT_MUTANTS } from "./double-faults.ts";
import { ELECTION_MUTANTS } from "./elections.ts";
import { FENCING_MUTANTS } from "./fencing.ts";
import { HTTP_MUTANTS } from "./http-path.ts";
import { IDEMPOTENCY_MUTANTS } from "./idempotency.ts";
import { MAINTENANCE_MUTANTS } from "./maintenance.ts";
import { METADATA_MUTANTS } from "./metadata.ts";
import { MIN_ISR_MUTANTS } from "./min-isr.ts";
import type { Mutant } from "./mutant.ts";
import { OPERATION_MUTANTS } from "./operations.ts";
import { PARKING_MUTANTS } from "./parking.ts";
import { POLICY_MUTANTS } from "./policies.ts";
import { PREFERENCE_MUTANTS } from "./preference.ts";
import { REPLICATION_MUTANTS } from "./replication.ts";
import { RESTORE_MUTANTS } from "./restores.ts";
import { SNAPSHOT_MUTANTS } from "./snapshots.ts";
import { VOTER_MUTANTS } from "./voters.ts";
import { WORK_MUTANTS } from "./work.ts";
import { WRITE_BEHIND_MUTANTS } from "./write-behind.ts";

const withOperations = (plan: Plan): Plan => ({ ...plan, hasOperations: true });
const withMaintenance = (plan: Plan): Plan => ({ ...plan, hasMaintenance: true });
const withPolicies = (plan: Plan): Plan => ({ ...plan, hasPolicies: true });

export const everyMutant: readonly Mutant[] = [
  ...ELECTION_MUTANTS,
  ...REPLICATION_MUTANTS,
  ...VOTER_MUTANTS.map((mutant) => ({ ...mutant, favour: withVoterChanges })),
  ...PARKING_MUTANTS.map((mutant) => ({ ...mutant, favour: withParking })),
  ...PREFERENCE_MUTANTS.map((mutant) => ({ ...mutant, favour: withPreferredLeaders })),
  ...DEPLOYMENT_MUTANTS.map((mutant) => ({ ...mutant, favour: withDeployments })),
  ...FENCING_MUTANTS.map((mutant) => ({ favour: withFencingRules, ...mutant })),
  ...METADATA_MUTANTS,
  ...DISK_MUTANTS.map((mutant) => ({ favour: withReplacedDisks, ...mutant })),
  ...OPERATION_MUTANTS.map((mutant) => ({ ...mutant, favour: withOperations })),
  ...MIN_ISR_MUTANTS.map((mutant) => ({ favour: withUnevenTopics, ...mutant })),
  ...MAINTENANCE_MUTANTS.map((mutant) => ({ ...mutant, favour: withMaintenance })),
  ...POLICY_MUTANTS.map((mutant) => ({ favour: withPolicies, ...mutant })),
  ...IDEMPOTENCY_MUTANTS.map((mutant) => ({ ...mutant, needsIdempotencyKeys: true })),
  ...WRITE_BEHIND_MUTANTS.map((mutant) => ({ ...mutant, needsWriteBehind: true })),
  ...WORK_MUTANTS.map((mutant) => ({ ...mutant, needsWorkLimits: true })),
  ...SNAPSHOT_MUTANTS.map((mutant) => ({ ...mutant, needsSnapshots: true })),
  ...DAMAGE_MUTANTS.map((mutant) => ({ ...mutant, needsDamage: true })),
  ...DOUBLE_FAULT_MUTANTS,
  ...RESTORE_MUTANTS.map((mutant) => ({ ...mutant, favour: withRestores })),
  ...ATTACK_MUTANTS.map((mutant) => ({ ...mutant, needsAdministrators: true })),
  ...ADMINISTRATION_MUTANTS.map((mutant) => ({ ...mutant, needsAdministrators: true })),
  ...HTTP_MUTANTS.map((mutant) => ({ ...mutant, isHttp: true })),
];
