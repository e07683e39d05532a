/** The events that subscribers received. Equal bodies are stored once. */

/** The first received body by offset. */
export type Bodies = Map<number, string>;

export class SeenEvents {
  readonly #bodies: Bodies;
  /** In the order of arrival. */
  readonly offsets: number[] = [];
  /** Bodies that differ from the first one at their offset, by position in `offsets`. */
  readonly others = new Map<number, string>();

  constructor(bodies: Bodies) {
    this.#bodies = bodies;
  }

  add(offset: number, body: string): void {
    const first = this.#bodies.get(offset);
    if (first === undefined) this.#bodies.set(offset, body);
    else if (first !== body) this.others.set(this.offsets.length, body);
    this.offsets.push(offset);
  }

  bodyAt(position: number): string | undefined {
    return this.others.get(position) ?? this.#bodies.get(this.offsets[position] ?? -1);
  }
}
