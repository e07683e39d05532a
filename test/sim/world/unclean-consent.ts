/**
 * Follows where unclean elections are allowed: by the config of a topic or the cluster, or by a
 * request in flight.
 */

import type { CommittedEntry, UncleanElection } from "./observation.ts";
import { configKey, type SettingChange } from "./setting.ts";
import { SettingHistory } from "./setting-history.ts";

const TOPIC = 2;
const BROKER = 4;
const UNCLEAN = "unclean.leader.election.enable";

export class UncleanConsent {
  readonly settings = new SettingHistory();
  readonly #names = new Map<string, string>();
  /** Requested elections without a known outcome. */
  readonly #requests = new Map<number, UncleanElection>();

  onRequested(election: UncleanElection): void {
    this.#requests.set(election.id, election);
  }

  onDone(id: number): void {
    this.#requests.delete(id);
  }

  /** Returns the settings that the batch changes. */
  apply(entry: CommittedEntry): readonly SettingChange[] {
    for (const { type, data } of entry.records)
      if (type === "topic") this.#names.set(data.topicId, data.name);
    return this.settings.apply(entry);
  }

  nameOf(topicId: string): string {
    return this.#names.get(topicId) ?? "";
  }

  /** The config of a topic before this offset, which the decision was based on. */
  configOf(topicId: string, name: string, offset: number): string | null {
    const ofTopic = this.settings.valueBefore(configKey(TOPIC, this.nameOf(topicId), name), offset);
    return ofTopic ?? this.settings.valueBefore(configKey(BROKER, "", name), offset);
  }

  isEnabled(topicId: string, offset: number): boolean {
    return this.configOf(topicId, UNCLEAN, offset) === "true";
  }

  isRequested({ topicId, partitionIndex }: { topicId: string; partitionIndex: number }): boolean {
    const topic = this.nameOf(topicId);
    return [...this.#requests.values()].some(
      ({ partitions }) =>
        partitions?.some((one) => one.topic === topic && one.partitionIndex === partitionIndex) ??
        true,
    );
  }
}
