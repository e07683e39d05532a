/**
 * Declares a property of a controller. `npm run generate` writes docs/reference/properties.md from
 * these declarations.
 */

export interface Definition {
  /**
   * The default, which also determines the property's type. Null for a string without a default.
   */
  readonly byDefault: number | boolean | string | null;
  /** The lowest value of an integer. */
  readonly min?: number;
  /** Says where the default is different, for example in Kafka or on some hosts. */
  readonly note?: string;
  /** Markdown, with links relative to docs/reference. */
  readonly doc: string;
}

/** By the name of the property. */
export type Definitions = Readonly<Record<string, Definition>>;
