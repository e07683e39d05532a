/**
 * The last phase of a plan with restores. All controllers are lost while brokers restart and
 * replicate messages. The operator then recovers from the newest log of a broker, or restores a
 * backup from a random moment of the run, always the same one. Only the invariants with
 * `onRestored` continue, because the others assume one unbroken log.
 */

import { concatBytes } from "../../../src/base/concat-bytes.ts";
import { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import type { SourceSnapshot } from "../../../src/controller/migration/restore/renumbering.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { Broker } from "../clients/broker.ts";
import { pick } from "../pick.ts";
import { runUntil } from "../world/recovery-phase.ts";
import type { World } from "../world/world.ts";
import { backupOf } from "./source-snapshot.ts";

const PHASE_STREAM = 30;
const RESUMED = "restore-resumes";
const WITHIN_MS = 60_000;
/** The clock of the command, which the simulated world precedes. */
const FIRST_RESTORE_MS = Date.UTC(2027, 0);
const BETWEEN_RESTORES_MS = 600_000;

export function runRestores(world: World): void {
  const { restores = [], seed } = world.plan;
  if (restores.length === 0) return;
  const prng = Prng.fromNumber(seed * 4096 + PHASE_STREAM);
  const backup = drawBackup(world, prng);
  world.checker.beginRestores();
  for (const [index, kind] of restores.entries()) {
    const nowMs = FIRST_RESTORE_MS + index * BETWEEN_RESTORES_MS;
    runWithRestarts(world, prng);
    loseControllers(world);
    const source = kind === "backup" ? backup : newestBroker(world).image.snapshot(nowMs);
    const ahead = world.brokers.filter(({ image }) => image.endOffset > source.id.endOffset);
    // The operator stops the producers before the newer metadata is discarded.
    world.producesAgain = ahead.length === 0;
    restore(world, source, { nowMs, prng, discardsMetadata: ahead.length > 0 });
    if (ahead.length > 0) discardMetadata(world, ahead);
    runUntil(world, WITHIN_MS, () => world.brokers.every((one) => follows(world, one)), RESUMED);
    world.coverage.count(`restore: from a ${kind}`);
    if (kind === "backup" && restores.indexOf(kind) < index)
      world.coverage.count("restore: the same backup again");
  }
  runWithRestarts(world, prng);
}

function drawBackup({ checker }: World, prng: Prng): SourceSnapshot {
  const { batches } = checker.committedHistory;
  const bootstrapCount = batches.findIndex(({ control }) => !control) + 1;
  const count = bootstrapCount + prng.below(batches.length - bootstrapCount + 1);
  return backupOf(batches.slice(0, count), FIRST_RESTORE_MS);
}

function runFor(world: World, forMs: number): void {
  runUntil(world, forMs, () => false, null);
}

/** Ends at a random moment, so a restart can be in progress. */
function runWithRestarts(world: World, prng: Prng): void {
  world.producesAgain = true;
  for (let count = 0; count < 3; count++) {
    runFor(world, prng.below(2000));
    const broker = pick(prng, world.brokers).id;
    const downMs = prng.below(1000);
    world.faults.inject(
      pick(prng, [
        { kind: "broker-shutdown", broker, downMs },
        { kind: "broker-crash", broker, downMs, wipe: false },
        { kind: "crash", target: "leader", downMs },
      ] as const),
    );
    runFor(world, prng.below(2000));
  }
}

function loseControllers(world: World): void {
  world.trace.log("restore", () => "all controllers are lost");
  world.isRestored = true;
  for (const host of world.hosts) host.loseDisk();
  // The last responses of the lost controllers arrive.
  runFor(world, 2000);
}

function newestBroker({ brokers }: World): Broker {
  return brokers.reduce((a, b) => (b.image.endOffset > a.image.endOffset ? b : a));
}

function restore(
  world: World,
  source: SourceSnapshot,
  { nowMs, prng, discardsMetadata }: { nowMs: number; prng: Prng; discardsMetadata: boolean },
): void {
  const { renumbering } = world.host(1).build;
  const highestEpoch = renumbering.highestEpochIn(source);
  const epoch = renumbering.renumberedEpoch({ ...source, highestEpoch }, 0, nowMs);
  const file = { restoreId: "simulated", snapshotId: renumbering.renumberedId(epoch) };
  const bytes = concatBytes([...renumbering.renumberedBatches(source, epoch)]);
  const sourceEndOffset = source.id.endOffset;
  world.trace.log("restore", () => `offsets below ${sourceEndOffset} are kept, epoch ${epoch}`);
  world.checker.restored({ sourceEndOffset, start: file.snapshotId, discardsMetadata });
  const controllers = world.document.controllers.map((one) => ({
    ...one,
    directoryId: randomUuid(prng),
  }));
  const origin = { ...file, epoch, timestampMs: Math.floor(world.scheduler.nowMs) };
  const document = { ...world.document, controllers, restore: origin };
  for (const host of world.hosts) {
    // A restart that was due has started an instance with the history of the lost quorum.
    host.loseDisk();
    host.start();
  }
  for (const { id } of controllers) {
    call(world, id, { kind: "upload-snapshot", part: { ...file, position: 0, bytes } }, "uploaded");
    call(world, id, { kind: "format", document, usesUpload: true }, "formatted");
  }
}

function call(world: World, id: number, request: ApiRequest, expected: ApiReply["kind"]): void {
  const replies: (ApiReply | null)[] = [];
  world.gateway.call(0, id, request, (reply) => replies.push(reply));
  runUntil(world, WITHIN_MS, () => replies.length > 0, RESUMED);
  if (replies[0]?.kind !== expected)
    world.stop(RESUMED, `${id} answers ${request.kind} with ${JSON.stringify(replies[0])}`);
}

/**
 * Brokers that are ahead keep their metadata until the operator has seen the fault, and removes it.
 */
function discardMetadata(world: World, ahead: readonly Broker[]): void {
  const { startOffset } = world.checker.committedHistory;
  const overwritten = () => ahead.find(({ image }) => image.endOffset >= startOffset);
  const isReported = () => world.leader?.instance?.node.parts?.faults.has("broker-ahead") === true;
  runUntil(world, WITHIN_MS, () => isReported() || overwritten() !== undefined, RESUMED);
  runFor(world, 1000);
  const broker = overwritten();
  if (broker !== undefined)
    world.stop("newer-metadata-kept", `broker ${broker.id} has loaded older metadata`);
  for (const one of ahead) {
    one.crash(false);
    one.image.wipe();
    one.start();
  }
}

function follows({ checker }: World, { isFenced, image }: Broker): boolean {
  return !isFenced && image.appliedOffset >= checker.committedHistory.startOffset;
}
