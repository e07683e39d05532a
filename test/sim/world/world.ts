/**
 * A simulated world, built from a plan: controllers with their disks, the network, brokers, clients
 * and the invariants.
 */

import { errorName } from "../../../src/base/error-code.ts";
import { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import type { NodeEffect } from "../../../src/controller/node/node-event.ts";
import { ConfigResource, type MetadataView } from "../../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { Administrator, UNEVEN_TOPIC_DUTIES } from "../clients/administrator.ts";
import { Attacker } from "../clients/attacker.ts";
import { Broker } from "../clients/broker.ts";
import { BrokerMaintainer } from "../clients/broker-maintainer.ts";
import { Client, TOPIC_NAMES } from "../clients/client.ts";
import { GatewayCalls } from "../clients/gateway-call.ts";
import type { KafkaLink } from "../clients/kafka-link.ts";
import { LateRetries } from "../clients/late-retries.ts";
import { Operator } from "../clients/operator.ts";
import { PolicyAuthor } from "../clients/policy-author.ts";
import { ReplicaMover } from "../clients/replica-mover.ts";
import { TopicPoller } from "../clients/topic-poller.ts";
import { DamageInjector } from "../damage/damage-injector.ts";
import { Deployments } from "../deployments/deployments.ts";
import { DiskOperator } from "../disks/disk-operator.ts";
import { ListenerHosts } from "../fencing/listener-hosts.ts";
import { Lulls } from "../parking/lulls.ts";
import { ParkingHosts } from "../parking/parking-hosts.ts";
import { FIRST_BROKER_ID, type Plan, type Rates, type Speeds } from "../plan.ts";
import type { LogChange } from "../storage/disk.ts";
import { Coverage } from "../tool/coverage.ts";
import { isLegalAnswer } from "../tool/reachable.ts";
import { VoterAdministrator } from "../voters/voter-administrator.ts";
import { ControllerHost } from "./controller-host.ts";
import type { Build, ControllerInstance } from "./controller-instance.ts";
import { FaultInjector } from "./fault-injector.ts";
import { InvariantChecker } from "./invariant-checker.ts";
import { Network } from "./network.ts";
import { type Invariant, InvariantBroken, type ReplicaView } from "./observation.ts";
import { PeerCalls } from "./peer-calls.ts";
import { viewOf } from "./replica-view.ts";
import { Scheduler } from "./scheduler.ts";
import { Trace } from "./trace.ts";

/** The versions of the code that controllers may run. */
export interface Builds {
  readonly current: Build;
  readonly older: Build;
}

const START_MS = 1_700_000_000_000;
const FIRST_CLIENT_ID = 1000;
const FIRST_ADMINISTRATOR_ID = 4000;

/**
 * Independent random streams, so that removing a fault from a plan does not change other decisions.
 */
const STREAMS = {
  identity: 1,
  hosts: 2,
  network: 3,
  operator: 4,
  watcher: 5,
  attacker: 6,
  // The plan itself uses 7 to 13.
  voters: 14,
  // A plan that parks uses 15.
  lulls: 16,
  // A plan with a double fault uses 17.
  brokers: 100,
  clients: 200,
  administrators: 300,
  lateRetries: 400,
  mover: 500,
  disks: 600,
  maintenance: 800,
  policies: 900,
} as const;

/** Decoded metadata is compared with the stored one after one in this many changes of a log. */
const COMPARED_EVERY = 16;

export class World {
  readonly plan: Plan;
  readonly scheduler = new Scheduler(START_MS);
  readonly trace: Trace;
  readonly coverage = new Coverage();
  readonly hostPrng: Prng;
  readonly network: Network;
  readonly peerCalls: PeerCalls;
  readonly gateway: GatewayCalls;
  readonly document: FormatDocument;
  readonly hosts: readonly ControllerHost[];
  readonly brokers: readonly Broker[];
  readonly clients: readonly Client[];
  readonly administrators: readonly Administrator[];
  readonly lateRetries: LateRetries;
  readonly attacker: Attacker;
  readonly mover: ReplicaMover;
  readonly maintainer: BrokerMaintainer;
  readonly policyAuthor: PolicyAuthor;
  readonly diskOperator: DiskOperator;
  readonly operator: Operator;
  readonly watcher: TopicPoller;
  readonly voterAdministrator: VoterAdministrator;
  readonly parking = new ParkingHosts(this);
  readonly deployments = new Deployments(this);
  readonly listenerHosts = new ListenerHosts(this);
  readonly lulls: Lulls;
  /** Open Kafka connections by id. */
  readonly links = new Map<number, KafkaLink>();
  readonly checker: InvariantChecker;
  /** Number of next leaders to isolate, most of them as soon as they are elected. */
  isolateNewLeaders = { leaders: 0, forMs: 0 };
  readonly faults = new FaultInjector(this);
  readonly damage = new DamageInjector(this);
  /** The fault phase is over. */
  isHealed = false;
  /** Clients start no new operations. */
  isOver = false;
  /** While true, leaders add replicas to their ISRs although all other requests have ended. */
  expandsIsrs = false;
  /** While true, brokers append messages and shrink ISRs, although the clients have ended. */
  producesAgain = false;
  /** The first controllers are lost. Their successors share one format document. */
  isRestored = false;
  /** Since when no changes are requested; 0 before that. */
  undisturbedSinceMs = 0;
  readonly #builds: Builds;
  #instant = 0;
  #serial = 0;
  #connectionId = 0;

  constructor(
    plan: Plan,
    builds: Builds,
    invariants: readonly Invariant[],
    options: { readonly keepLines: boolean },
  ) {
    this.plan = plan;
    this.#builds = builds;
    const now = (): number => this.scheduler.nowMs - START_MS;
    this.trace = new Trace({ now, keepLines: options.keepLines });
    this.checker = new InvariantChecker(invariants, this.trace, this.coverage);
    this.hostPrng = this.#stream(STREAMS.hosts);
    this.network = new Network(this.#stream(STREAMS.network), plan.rates, plan.speeds);
    this.peerCalls = new PeerCalls(this);
    this.gateway = new GatewayCalls(this);
    this.document = documentOf(plan, this.#stream(STREAMS.identity));
    this.hosts = this.document.controllers.map(({ id, directoryId }) => {
      const build = plan.olderBuilds.includes(id) ? builds.older : builds.current;
      return new ControllerHost(this, { id, directoryId }, build, plan.skewMs[id - 1] ?? 0);
    });
    this.brokers = Array.from({ length: plan.brokers }, (_, i) => {
      return new Broker(this, FIRST_BROKER_ID + i, this.#stream(STREAMS.brokers + i));
    });
    this.checker.storesMessages(new Map(this.brokers.map(({ id, disks }) => [id, disks])));
    this.clients = Array.from({ length: plan.clients }, (_, i) => {
      return new Client(this, FIRST_CLIENT_ID + i, this.#stream(STREAMS.clients + i));
    });
    const administrators = plan.administrators + Number(plan.unevenTopics !== undefined);
    this.administrators = Array.from({ length: administrators }, (_, i) => {
      return new Administrator(
        this,
        FIRST_ADMINISTRATOR_ID + i,
        this.#stream(STREAMS.administrators + i),
        i < plan.administrators ? undefined : UNEVEN_TOPIC_DUTIES,
      );
    });
    this.lateRetries = new LateRetries(this, this.#stream(STREAMS.lateRetries));
    this.mover = new ReplicaMover(this, this.#stream(STREAMS.mover));
    this.diskOperator = new DiskOperator(this, this.#stream(STREAMS.disks));
    this.maintainer = new BrokerMaintainer(this, this.#stream(STREAMS.maintenance));
    this.policyAuthor = new PolicyAuthor(this, this.#stream(STREAMS.policies));
    this.attacker = new Attacker(this, this.#stream(STREAMS.attacker));
    this.operator = new Operator(this, this.#stream(STREAMS.operator));
    this.watcher = new TopicPoller(this, this.#stream(STREAMS.watcher));
    this.voterAdministrator = new VoterAdministrator(this, this.#stream(STREAMS.voters));
    this.lulls = new Lulls(this, this.#stream(STREAMS.lulls));
  }

  get speeds(): Speeds {
    return this.plan.speeds;
  }

  /** Whether a fault may begin now. */
  get allowsFaults(): boolean {
    return !this.isHealed && !this.damage.isCalm && !this.lulls.isCalm;
  }

  /** Whether brokers have ended their random work. */
  get areBrokersIdle(): boolean {
    return this.isOver && !this.producesAgain;
  }

  get pauseFactor(): number {
    return this.isHealed ? 1 : (this.plan.pauseFactor ?? 1);
  }

  get committedEndOffset(): number {
    return this.checker.committedHistory.endOffset;
  }

  /** Virtual time since the start of the world. */
  get elapsedMs(): number {
    return this.scheduler.nowMs - START_MS;
  }

  /** The leader of the newest epoch, or null. */
  get leader(): ControllerHost | null {
    let newest: ControllerHost | null = null;
    let epoch = -1;
    for (const host of this.hosts) {
      const replica = host.instance?.node.parts?.replica;
      if (replica === undefined || !replica.isLeader || replica.epoch <= epoch) continue;
      newest = host;
      epoch = replica.epoch;
    }
    return newest;
  }

  /** Whether a controller leads the newest epoch and has committed in it. */
  isWorkingLeader(id: number): boolean {
    const { leader } = this;
    const replica = leader?.instance?.node.parts?.replica;
    if (leader?.id !== id || replica === undefined) return false;
    // While the leaders of newer epochs are down, a replaced leader is the newest one that runs.
    const isReplaced = replica.highWatermark < this.committedEndOffset;
    return !isReplaced && replica.highWatermark > replica.epochStartOffset;
  }

  host(id: number): ControllerHost {
    const host = this.hosts[id - 1];
    if (host === undefined) throw new Error(`there is no controller ${id}`);
    return host;
  }

  /**
   * The instance that a call reaches. While a controller has two instances, callers may still reach
   * the older one.
   */
  calleeAt(id: number, cause: "a peer" | "the gateway"): ControllerInstance | null {
    const host = this.host(id);
    const isLate = host.stale !== null && this.network.below(2) === 0;
    return isLate ? host.stale : this.parking.wake(host, cause);
  }

  otherBuild({ name }: Build): Build {
    return name === this.#builds.current.name ? this.#builds.older : this.#builds.current;
  }

  shouldInject(what: keyof Rates): boolean {
    if (!this.network.shouldInject(what)) return false;
    this.coverage.count(`fault ${what}`);
    return true;
  }

  /** Counts the error code of a response, and checks that the API may return it. */
  countResponse(api: string, errorCode: number): void {
    const code = errorName(errorCode);
    if (!isLegalAnswer(api, code))
      this.stop("legal-error-codes", `${api} is answered with ${code}`);
    this.coverage.count(`${api}: ${code}`);
  }

  /**
   * A logical timestamp later than all before it, which also orders operations within one event.
   */
  instant(): number {
    this.#instant += 1;
    return this.#instant;
  }

  nextSerial(): number {
    this.#serial += 1;
    return this.#serial;
  }

  nextConnectionId(): number {
    this.#connectionId += 1;
    return this.#connectionId;
  }

  /** Reports a violation that the simulator itself detects. */
  stop(invariant: string, fact: string): never {
    throw new InvariantBroken(invariant, fact);
  }

  /** Performs an effect of a controller. */
  perform(instance: ControllerInstance, effect: NodeEffect): void {
    switch (effect.kind) {
      case "peer-call":
        this.peerCalls.call(instance, effect);
        return;
      case "peer-reply":
        this.peerCalls.reply(instance, effect.callId, effect.bytes);
        return;
      case "api-reply": {
        const reply = effect.reply;
        const hasOffset = reply.kind === "written" || reply.kind === "result";
        if (hasOffset && reply.offset >= this.committedEndOffset) {
          const fact = `${instance.host.id} answers at ${reply.offset}, committed up to ${this.committedEndOffset}`;
          this.stop("acknowledged-is-committed", fact);
        }
        this.gateway.reply(instance, effect.callId, reply);
        return;
      }
      case "write": {
        const link = this.links.get(effect.connectionId);
        link?.received(effect.bytes);
        if (link?.crashesController) instance.host.crashAfterResponse(instance);
        return;
      }
      case "close":
        this.trace.log(
          `controller ${instance.host.id}`,
          () => `closes a connection: ${effect.reason}`,
        );
        this.links.get(effect.connectionId)?.closed();
        this.links.delete(effect.connectionId);
        return;
      case "check-listeners":
        this.listenerHosts.check(instance, effect.request);
        return;
      case "find-added-controllers":
        this.parking.findAdded(instance);
        return;
      case "parked":
        this.parking.park(instance, effect.state);
        return;
      case "log":
        this.damage.onLogLine(effect.event, effect.fields);
        if (effect.event === "leader-returning")
          this.coverage.count(`preference: handover to ${effect.fields.successorId}`);
        this.trace.log(`controller ${instance.host.id}`, () => {
          return `logs ${effect.event} ${JSON.stringify(effect.fields)}`;
        });
    }
  }

  /** Shows the invariants a controller right after a transaction. */
  observe(
    host: ControllerHost,
    instance: ControllerInstance,
    changes: readonly LogChange[],
  ): ReplicaView | null {
    // A stale instance cannot change the disk.
    if (instance !== host.instance) return null;
    const view = viewOf(this, instance, changes);
    if (view === null) return null;
    this.deployments.observe(instance);
    if (this.checker.afterTransaction(view)) {
      this.#compareViews(host, instance);
      this.#isolateNewLeader(host.id);
      for (const administrator of this.administrators) administrator.onNewLeader(host.id);
    } else if (changes.length > 0 && this.scheduler.events % COMPARED_EVERY === 0) {
      this.#compareViews(host, instance);
    }
    return view;
  }

  /**
   * A replaced instance may still report records that it wrote earlier as committed. They count as
   * committed.
   */
  observeStaleInstance(host: ControllerHost, instance: ControllerInstance): void {
    const view = viewOf(this, instance, []);
    if (view !== null) this.checker.reportedCommitted(host, view);
  }

  /**
   * A leader, or a follower that becomes one, must decide on the stored state, not on outdated
   * decoded metadata.
   */
  #compareViews({ id, disk }: ControllerHost, { node, writeBehind }: ControllerInstance): void {
    const { parts } = node;
    // An inspection of SQL stores could find damage before the controller does.
    if (parts === null || disk.database !== null) return;
    const decidesOn = parts.metadata.view();
    // This inspection must not trigger a planned failure of the storage.
    const { accessesUntilFailure } = disk;
    disk.accessesUntilFailure = Number.POSITIVE_INFINITY;
    const look = (): string => decodedIn(decidesOn);
    const known = writeBehind === null ? look() : writeBehind.whileInspected(look);
    disk.accessesUntilFailure = accessesUntilFailure;
    const stored = decodedIn(new MetadataReader(disk.state, parts.log.appliedEndOffset - 1));
    if (known === stored) return;
    this.stop(
      "leader-decides-on-stored-state",
      `${id} decides on state that is not stored: ${known}; it is ${stored}`,
    );
  }

  /**
   * Replaces the disk of a controller with an empty one, and formats it with another directory id.
   */
  loseDisk(host: ControllerHost): void {
    host.loseDisk();
    this.checker.diskLost(host.id);
    const directoryId = randomUuid(this.hostPrng);
    host.directoryId = directoryId;
    host.start();
    if (this.plan.voterChanges !== undefined) return;
    this.format(host.id, {
      ...this.document,
      controllers: this.document.controllers.map((controller) =>
        controller.id === host.id ? { ...controller, directoryId } : controller,
      ),
    });
  }

  /** Formats a controller, with retries, unless it has lost its disk since. */
  format(id: number, document: FormatDocument): void {
    const { disk } = this.host(id);
    this.gateway.call(0, id, { kind: "format", document }, (reply) => {
      if (reply?.kind === "formatted") return;
      this.scheduler.after(100, () => {
        if (this.host(id).disk === disk) this.format(id, document);
      });
    });
  }

  #isolateNewLeader(leaderId: number): void {
    const { leaders, forMs } = this.isolateNewLeaders;
    if (leaders === 0 || !this.allowsFaults || this.network.below(4) === 0) return;
    this.isolateNewLeaders = { leaders: leaders - 1, forMs };
    this.faults.links.isolate(leaderId, forMs);
  }

  #stream(stream: number): Prng {
    return Prng.fromNumber(this.plan.seed * 4096 + stream);
  }
}

/** The decoded metadata that a view has cached, as text. */
function decodedIn(view: MetadataView): string {
  const { TOPIC, BROKER } = ConfigResource;
  const configs = TOPIC_NAMES.map((name) => [...view.configs(TOPIC, name)]);
  const cluster = [...view.configs(BROKER, "")];
  return JSON.stringify([view.brokers(), [...view.features()], configs, cluster]);
}

function documentOf(plan: Plan, prng: Prng): FormatDocument {
  return {
    clusterId: randomUuid(prng),
    controllers: Array.from({ length: plan.controllers }, (_, i) => ({
      id: i + 1,
      host: `controller-${i + 1}`,
      port: 9093 + i,
      directoryId: randomUuid(prng),
    })),
    metadataVersion: plan.metadataVersion,
    features: plan.features,
    accessToken: null,
  };
}
