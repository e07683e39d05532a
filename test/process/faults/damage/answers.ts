/**
 * Reads of the history at one gateway, which its own controller answers if it can. Every controller
 * must give the same answers.
 */

import type { Quorate } from "../../../harness/quorate.ts";
import { urlOf } from "../clients/gateways.ts";

const READ_TIMEOUT_MS = 60_000;
const SHOWN_CHARACTERS = 120;

/** The status and the body of each path. A read that has failed visibly is missing. */
export type Answers = ReadonlyMap<string, string>;

export async function readAnswers(
  quorate: Quorate,
  controllerId: number,
  paths: readonly string[],
): Promise<Answers> {
  const answers = new Map<string, string>();
  const { baseUrl } = quorate.controller(controllerId);
  for (const path of paths) {
    const signal = AbortSignal.timeout(READ_TIMEOUT_MS);
    try {
      const response = await fetch(urlOf(quorate, controllerId, path), { signal });
      const body = (await response.text()).replaceAll(baseUrl, "");
      const isCut = path.startsWith("/image") && response.ok && !body.includes('"type":"END"');
      // A repaired controller has no older history, and responds with 400.
      if (![400, 503].includes(response.status) && !isCut)
        answers.set(path, `${response.status} ${body}`);
    } catch (error) {
      // Otherwise the host has ended the process because of the damage.
      if (signal.aborted)
        throw new Error(`controller ${controllerId} hangs at ${path}`, { cause: error });
    }
  }
  return answers;
}

/** Describes the answers that differ from those in `right`. */
export function wrongAnswers(given: Answers, right: Answers): string[] {
  return [...given].flatMap(([path, text]) => {
    const expected = right.get(path) ?? text;
    if (text === expected) return [];
    let same = 0;
    while (text[same] === expected[same]) same++;
    const part = (whole: string): string =>
      whole.slice(Math.max(same - SHOWN_CHARACTERS, 0), same + SHOWN_CHARACTERS);
    return [`GET ${path} returned ${part(text)} in place of ${part(expected)}`];
  });
}
