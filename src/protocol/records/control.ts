/** The records about Raft itself. */

import {
  array,
  int16,
  int32,
  int64,
  schema,
  string,
  struct,
  uint16,
  uuid,
} from "../schema/schema.ts";

/** KRaftVersionRecord, a control record of the metadata log (KIP-595, KIP-630, KIP-853). */
export const kRaftVersionRecord = schema("KRaftVersionRecord", "0", "0+", {
  version: int16("0+"),
  kRaftVersion: int16("0+"),
});

// A voter, as LeaderChangeMessage lists it.

const voterFields = {
  voterId: int32("0+"),
  voterDirectoryId: uuid("1+"),
} as const;

/** LeaderChangeMessage, the control record that begins each epoch (KIP-595). */
export const leaderChangeMessage = schema("LeaderChangeMessage", "0-1", "0+", {
  version: int16("0+"),
  leaderId: int32("0+"),
  voters: array("0+", voterFields),
  grantingVoters: array("0+", voterFields),
});

/** SnapshotFooterRecord, a control record of the metadata log (KIP-595, KIP-630, KIP-853). */
export const snapshotFooterRecord = schema("SnapshotFooterRecord", "0", "0+", {
  version: int16("0+"),
});

/** SnapshotHeaderRecord, a control record of the metadata log (KIP-595, KIP-630, KIP-853). */
export const snapshotHeaderRecord = schema("SnapshotHeaderRecord", "0", "0+", {
  version: int16("0+"),
  lastContainedLogTimestamp: int64("0+"),
});

/** VotersRecord, a control record of the metadata log (KIP-595, KIP-630, KIP-853). */
export const votersRecord = schema("VotersRecord", "0", "0+", {
  version: int16("0+"),
  voters: array("0+", {
    voterId: int32("0+"),
    voterDirectoryId: uuid("0+"),
    endpoints: array("0+", {
      name: string("0+"),
      host: string("0+"),
      port: uint16("0+"),
    }),
    kRaftVersionFeature: struct("0+", {
      minSupportedVersion: int16("0+"),
      maxSupportedVersion: int16("0+"),
    }),
  }),
});
