// Finds the voters that advertise another address than the quorum uses for them.

import { advertisesLoopback, isSameAddress } from "../../../src/raft/membership/peer-endpoints.ts";
import { endpointOn } from "../../../src/raft/membership/voter-set.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { addressText } from "../../controller/controller-file.ts";
import { blocker, type Finding, note } from "../preflight/finding.ts";
import type { Layout } from "./routes.ts";

/** With `upgradesQuorum`, Apache's controllers are about to store the advertised addresses. */
export function addressFindings(
  { controllers, listenerName }: Layout,
  view: MetadataView,
  upgradesQuorum: boolean,
): Finding[] {
  return controllers.flatMap((voter) => {
    const registered = view.controllers().find(({ controllerId }) => controllerId === voter.id);
    const advertised = endpointOn(listenerName, registered);
    if (advertised === undefined || isSameAddress(advertised, voter)) return [];
    const use = upgradesQuorum
      ? "The upgrade of kraft.version, which cannot be undone, makes the quorum use the advertised address"
      : "Kafka's tools, also in the steps below, use the advertised address";
    const text = `Voter ${voter.id} is at ${addressText(voter)}, but advertises ${addressText(advertised)}. ${use}.`;
    const remedy = "its advertised.listeners, and restart it first.";
    if (!advertisesLoopback(voter, advertised))
      return note(`${text} If other machines cannot reach it, correct ${remedy}`);
    return (upgradesQuorum ? blocker : note)(`${text} Correct ${remedy}`);
  });
}
