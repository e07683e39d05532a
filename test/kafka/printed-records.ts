/** Parses the output of DumpLogSegments. */

/** A record as DumpLogSegments prints it. */
export interface Printed {
  readonly type: string;
  readonly version: number;
  readonly data: Readonly<Record<string, unknown>>;
}

export function printedRecords(text: string): Printed[] {
  return [...text.matchAll(/ payload: (\{"type":.*\})$/gm)].map(
    ([, json]) => JSON.parse(json ?? "") as Printed,
  );
}
