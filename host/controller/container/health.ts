// Whether the controller of a container is ready. A rolling update may stop the next voter only
// when this one can take its place in a majority. `/readyz` cannot tell that, because it describes
// the quorum.

import { join, resolve } from "node:path";
import type { ControllerStatus } from "../../../src/controller/call-data/controller-status.ts";
import { nodeConfig } from "../../../src/controller/config/properties/node-config.ts";
import { resolveConfigProviders } from "../config-providers.ts";
import { statusAt } from "../own-status.ts";
import { containerProperties, type Variables } from "./variables.ts";

export interface Health {
  /** The controller responds. It may be waiting for the others. */
  readonly isAlive: boolean;
  /** It is a voter, and has the committed log of a leader. */
  readonly isReady: boolean;
  readonly sentence: string;
}

/** The probe that runs this check may have a shorter timeout of its own. */
const TIMEOUT_MS = 25_000;

/**
 * Asks the controller through the private socket of its host, so it needs neither a port nor a
 * token. Never rejects.
 */
export async function containerHealth(variables: Variables): Promise<Health> {
  try {
    const properties = containerProperties(variables);
    if (!properties.has("process.roles"))
      return { isAlive: true, isReady: true, sentence: "This container has no controller." };
    const { metadataLogDir } = nodeConfig(resolveConfigProviders(properties));
    return healthOf(
      await statusAt(join(resolve(metadataLogDir), "quorate/sockets/host.sock"), TIMEOUT_MS),
    );
  } catch (error) {
    const sentence = `The controller does not respond: ${(error as Error).message}`;
    return { isAlive: false, isReady: false, sentence };
  }
}

function healthOf(status: ControllerStatus): Health {
  const { controllerId, role, leaderId, isVoter, isCaughtUp, logEndOffset } = status;
  const health = (isReady: boolean, state: string): Health => {
    return { isAlive: true, isReady, sentence: `Controller ${controllerId} ${state}.` };
  };
  if (role === "recovering") return health(false, "waits for the other voters");
  if (leaderId < 0) return health(false, "knows no leader");
  if (!isCaughtUp) return health(false, `has not caught up. Its log ends at ${logEndOffset}`);
  if (!isVoter) return health(false, "is not a voter. See docs/operating/voters.md#add-a-voter");
  return health(true, role === "leader" ? "leads" : `follows controller ${leaderId}`);
}
