/**
 * Warns about dynamic configs that an Apache controller would apply but Quorate ignores. We cannot
 * refuse such a config if brokers also use it, or if it is already in the log. Also warns if the
 * cluster-wide min.insync.replicas overrides the controller's property. Each warning is logged
 * once after a start, and again when the value changes.
 */

import { ignoredConfigs } from "../../../state/configs/controller-configs.ts";
import {
  clusterMinIsr,
  ignoredMinIsrWarning,
  MIN_INSYNC_REPLICAS,
} from "../../../state/features/cluster-min-isr.ts";
import type { Settings } from "../../config/settings.ts";
import type { EventLog } from "../reporting/event-log.ts";
import type { LocalMetadata } from "./local-metadata.ts";

interface ConfigMonitorParts {
  readonly settings: Settings;
  readonly metadata: LocalMetadata;
  readonly leadership: { readonly isActive: boolean };
  readonly events: EventLog;
}

export class ConfigMonitor {
  readonly #parts: ConfigMonitorParts;
  /** The offset of the last change that was examined. */
  #checkedOffset: number | null = null;
  /** The values that were logged, by resource and name. */
  #logged: ReadonlyMap<string, string> = new Map();
  #minIsrWarning: string | null = null;

  constructor(parts: ConfigMonitorParts) {
    this.#parts = parts;
  }

  endBatch(nowMs: number): void {
    const { settings, metadata, leadership, events } = this.#parts;
    const offset = metadata.log.changeOffset("other-configs");
    if (offset === this.#checkedOffset || settings.document.isFollower) return;
    // Wait until we have caught up, or we would warn about values that were deleted long ago.
    const isCurrent = leadership.isActive || metadata.isCaughtUp(nowMs);
    if (!isCurrent || metadata.committedEndOffset <= Math.max(offset, 0)) return;
    this.#checkedOffset = offset;
    const { listenerName, listeners } = settings.membership;
    const listenerNames = [listenerName, ...listeners.map(({ name }) => name)];
    const ignored = ["", String(settings.controllerId)].flatMap((resourceName) =>
      ignoredConfigs(metadata.committedView(), resourceName, listenerNames),
    );
    const logged = new Map<string, string>();
    for (const { resourceName, name, value, alternative } of ignored) {
      const scope = resourceName === "" ? "of all brokers" : `of node ${resourceName}`;
      const subject = `${name} ${scope}`;
      logged.set(subject, value);
      if (this.#logged.get(subject) === value) continue;
      const reason = `Controller ${settings.controllerId} ignores the dynamic config ${subject}. ${alternative}`;
      events.add("configuration-warning", { config: name, reason });
    }
    this.#logged = logged;
    this.#checkMinIsr();
  }

  #checkMinIsr(): void {
    const { settings, metadata, events } = this.#parts;
    const property = settings.config.properties.get(MIN_INSYNC_REPLICAS) ?? null;
    const reason = ignoredMinIsrWarning(property, clusterMinIsr(metadata.committedView()));
    if (reason !== null && reason !== this.#minIsrWarning)
      events.add("configuration-warning", { config: MIN_INSYNC_REPLICAS, reason });
    this.#minIsrWarning = reason;
  }
}
