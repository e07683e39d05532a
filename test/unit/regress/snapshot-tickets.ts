/** Bugs in the snapshots of KRaft, grouped by the test that would detect them. */

export type Group = readonly [
  file: string,
  test: string,
  facts: readonly (readonly [ticket: string, fact: string])[],
];

export const SNAPSHOT_TICKETS: readonly Group[] = [
  [
    "test/unit/state/snapshots/snapshots.test.ts",
    "a snapshot has the records and sections of Apache's snapshot at the same offset",
    [
      [
        "KAFKA-14618",
        "The offset in a snapshot id was inclusive in some places and exclusive in others.",
      ],
      ["KAFKA-13357", "Snapshots lacked the producer ids."],
    ],
  ],
  [
    "test/unit/controller/storage/brokers.test.ts",
    "a broker without metadata gets a snapshot that contains all its replicas",
    [["KAFKA-15078", "A follower with an empty log got the log instead of a snapshot."]],
  ],
  [
    "test/unit/controller/storage/cleaning.test.ts",
    "the size limit deletes everything before the latest snapshot",
    [
      ["KAFKA-14238", "The log was deleted beyond the end of the newest snapshot."],
      ["KAFKA-12205", "Snapshots before the start of the log were never deleted."],
    ],
  ],
  [
    "test/unit/controller/storage/voters.test.ts",
    "a controller without the snapshot before its log stays closed",
    [["KAFKA-14240", "A replica started with a truncated log without the preceding snapshot."]],
  ],
  [
    "test/unit/controller/storage/voters.test.ts",
    "a crash at any point of an installation is harmless",
    [
      ["KAFKA-15076", "A replica used its log although there was a newer snapshot."],
      [
        "KAFKA-14894",
        "The end of loading a snapshot was not signalled, and deleted entities remained.",
      ],
    ],
  ],
  [
    "test/unit/controller/storage/creation.test.ts",
    "a snapshot that a crash interrupts is absent, and its batches are deleted",
    [["KAFKA-15312", "A snapshot was renamed before it was flushed, and was empty after a crash."]],
  ],
  [
    "test/unit/controller/storage/creation.test.ts",
    "a snapshot has the voters after their record was cleaned",
    [
      ["KAFKA-12952", "Snapshots had no header and footer, so a truncated one looked complete."],
      ["KAFKA-14183", "The bootstrap snapshot lacked header and footer."],
    ],
  ],
  [
    "test/unit/controller/storage/creation.test.ts",
    "a snapshot ends at the end of a batch, whatever offset is requested",
    [
      ["KAFKA-17713", "A snapshot ended in the middle of a batch."],
      ["KAFKA-14619", "Followers could not append after a snapshot whose id was inside a batch."],
    ],
  ],
  [
    "test/unit/controller/storage/creation.test.ts",
    "restarts do not reset the bytes since the last snapshot",
    [["KAFKA-14300", "Frequent elections prevented all snapshots."]],
  ],
  [
    "test/unit/state/snapshots/snapshots.test.ts",
    "a FeatureLevelRecord for kraft.version is dropped",
    [["KAFKA-18979", "A record for kraft.version contradicted the control record."]],
  ],
  [
    "test/unit/controller/kafka/voter-impersonation.test.ts",
    "a follower that cannot decode a record rejects it without storing it",
    [["KAFKA-14203", "A broker skipped an invalid record, and wrote a snapshot without it."]],
  ],
  [
    "test/unit/state/snapshots/snapshots.test.ts",
    "metadata.version %i: a snapshot has the record versions of the level and the whole state (KAFKA-16583)",
    [["KAFKA-16583", "The state could not be written as records of an older metadata.version."]],
  ],
  [
    "test/unit/state/snapshots/snapshots.test.ts",
    "a large topic is written and loaded in small batches",
    [
      ["KAFKA-14222", "Writing a large snapshot exhausted a buffer pool."],
      ["KAFKA-20726", "Readers of snapshots kept large buffers."],
    ],
  ],
];
