/** A sample: one value of one side in one round. All results are computed from samples. */

/**
 * Apache's controllers without linger. By default they wait 25 ms before they write the first
 * record (controller.quorum.append.linger.ms), which is most of the latency with few clients.
 */
export const WITHOUT_LINGER = "apache, linger 0" as const;

/** Quorate under Miniflare, which brokers reach through bridges. */
export const WITH_BRIDGES = "quorate, bridges" as const;

/** Quorate under Miniflare, with clients of its HTTP API. */
export const UNDER_MINIFLARE = "quorate, miniflare" as const;

/** The Worker on the imitation of Cloudflare, with clients of its HTTP API. */
export const ON_PLATFORM = "quorate, imitated platform" as const;

/** Quorums with the Kafka protocol. */
export type KafkaSideName = "quorate" | "apache" | typeof WITHOUT_LINGER;

/** The measured side; "floor" is the machine itself, "bare" the minimal Worker. */
export type SideName =
  | KafkaSideName
  | typeof WITH_BRIDGES
  | typeof UNDER_MINIFLARE
  | typeof ON_PLATFORM
  | "etcd"
  | "floor"
  | "bare";

export interface Sample {
  readonly case: string;
  /** A metric of the case, such as "128 clients". */
  readonly metric: string;
  readonly side: SideName;
  /** Starts at 0; samples of the same round are compared. */
  readonly round: number;
  readonly value: number;
  readonly unit: string;
}

export class Samples {
  readonly all: Sample[] = [];

  add(sample: Sample): void {
    this.all.push(sample);
  }

  of(caseId: string, metric: string, side: SideName): Sample[] {
    return this.all.filter(
      (sample) => sample.case === caseId && sample.metric === metric && sample.side === side,
    );
  }
}

/** The median; NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const upper = sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
  const lower = sorted[Math.ceil(sorted.length / 2) - 1] ?? Number.NaN;
  return (lower + upper) / 2;
}

export function quantile(values: readonly number[], part: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(part * sorted.length))] ?? Number.NaN;
}
