/**
 * An acknowledged change of a setting was made, a change with validateOnly never is, and at the end
 * all settings match the log.
 */

import { MIN_ISR } from "../../world/logged-minimums.ts";
import {
  type CommittedEntry,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
  type SettingAcknowledgement,
} from "../../world/observation.ts";
import type { SettingChange } from "../../world/setting.ts";
import { SettingHistory } from "../../world/setting-history.ts";

/** Kinds of settings that `FinalWorld.settings` does not contain. */
const ELSEWHERE = ["replicas ", "reassigning "];
/** No simulated user sets a min.insync.replicas above 3. */
const HELD_VALUES = ["01", "02"];

export class Settings implements Invariant {
  readonly name = "settings";
  readonly #settingHistory = new SettingHistory();
  readonly #changeValidated = new Set<string>();

  onValidateOnly({ key, value }: SettingChange): void {
    this.#changeValidated.add(`${key} = ${value}`);
  }

  onCommitted(entry: CommittedEntry): void {
    for (const { key, value } of this.#settingHistory.apply(entry)) {
      const change = `${key} = ${value}`;
      if (this.#changeValidated.has(change)) {
        this.#fail(
          `${change} is in the log at ${entry.baseOffset} although it was requested with validateOnly`,
        );
      }
    }
  }

  onSettingAcknowledged(answer: SettingAcknowledgement, committedEndOffset: number): void {
    const { key, value, sinceOffset } = answer;
    if (this.#settingHistory.hadValue(answer, sinceOffset, committedEndOffset)) return;
    if (this.#wasHeld(answer, committedEndOffset)) return;
    if (this.#wasReassigning(answer, committedEndOffset)) return;
    const now = this.#settingHistory.current(key);
    this.#fail(
      `${key} = ${value} is acknowledged, but it had other values from offset ${sinceOffset} to ${committedEndOffset} and is now ${now}`,
    );
  }

  /** A deletion and a write-back leave a held min.insync.replicas as it is. */
  #wasHeld(answer: SettingAcknowledgement, committedEndOffset: number): boolean {
    const { key, value, sinceOffset, mayBeWriteBack } = answer;
    if (!key.endsWith(` ${MIN_ISR}`) || (value !== null && mayBeWriteBack !== true)) return false;
    return (value === null ? HELD_VALUES : [`0${value}`]).some((held) =>
      this.#settingHistory.hadValue({ key, value: held }, sinceOffset, committedEndOffset),
    );
  }

  /**
   * A new target for a running reassignment does not restore replicas that are being removed,
   * unless others have to be removed: as in Kafka, it may end without some of the requested
   * replicas.
   */
  #wasReassigning(
    { key, sinceOffset }: SettingAcknowledgement,
    committedEndOffset: number,
  ): boolean {
    if (!key.startsWith("replicas ")) return false;
    const moving = key.replace("replicas ", "reassigning ");
    const changes = this.#settingHistory.changes(moving, sinceOffset, committedEndOffset);
    return this.#settingHistory.valueBefore(moving, sinceOffset) !== null || changes > 1;
  }

  onEnd({ settings }: FinalWorld): void {
    const left = new Map<string, string | null>();
    for (const { key, value } of this.#settingHistory.all()) {
      if (!ELSEWHERE.some((kind) => key.startsWith(kind))) left.set(key, value);
    }
    for (const { key, value } of settings) {
      const logged = left.get(key) ?? null;
      if (logged !== value) this.#fail(`${key} is ${value} at the end, the log has ${logged}`);
      left.delete(key);
    }
    for (const [key, value] of left)
      this.#fail(`${key} is missing at the end, the log has ${value}`);
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
