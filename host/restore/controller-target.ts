// The target of `quorate recover --config`. It replaces the metadata directory of the self-hosted
// controller on this machine, which becomes the new quorum's only voter.

import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { addressText, type ControllerFile } from "../controller/controller-file.ts";
import { completeWhileStopped, whileStopped } from "../controller/recovered-directory.ts";
import { isHostRunning } from "../storage/data/data-lock.ts";
import { readMetaProperties } from "../storage/data/meta-properties.ts";
import { METADATA_ENTRIES } from "../storage/data/metadata-directory.ts";
import { decideReplacement, hasReplacement } from "../storage/data/replacement.ts";
import type { Risk } from "./checks.ts";
import { newDirectories } from "./directories-target.ts";
import { withQuorumProbe } from "./quorum-probe.ts";
import type { Source } from "./source.ts";
import { omissionRisks } from "./source-properties.ts";
import type { Target } from "./target.ts";

const POLL_MS = 100;
/** How many polls we wait for a running controller to switch to the new directory. */
const MAX_HOST_POLLS = 300;
/**
 * How many polls we wait for it to lead. Running out is no error: a large snapshot loads slowly.
 */
const MAX_LEADER_POLLS = 100;

const LOST_AUTHORIZER: Risk = {
  name: "unprotected",
  message:
    "The source had an authorizer, but this controller would give every Kafka client all permissions. Set authorizer.class.name and super.users in its properties file.",
};

/** Throws if the directory belongs to another node or to another user. */
export function controllerTarget(source: Source, file: ControllerFile): Target {
  const { metadataDirectory: directory, node } = file;
  const [{ name: listenerName, host, port }] = node.advertisedListeners;
  const self = { id: node.nodeId, host, port };
  const storedId = readMetaProperties(directory)?.nodeId ?? self.id;
  if (storedId !== self.id) {
    throw new Error(`${directory} belongs to node ${storedId}, but node.id is ${self.id}.`);
  }
  requireOwner(directory);
  return {
    description: `controller ${self.id} in ${directory}, as the only voter. Recover no other controller`,
    propertiesAdvice: "Check that this controller's properties file sets all that you need.",
    controllers: [self],
    keepsListener: true,
    risks: [
      ...(source.authorizer === "yes" && !file.config.authorizerEnabled ? [LOST_AUTHORIZER] : []),
      ...omissionRisks(
        source.properties,
        Object.fromEntries(file.config.properties),
        "this controller's properties file",
      ),
    ],
    async write() {
      const { epoch, accessToken, write } = await newDirectories(source, [self], listenerName);
      mkdirSync(directory, { recursive: true });
      const decide = () =>
        decideReplacement(directory, METADATA_ENTRIES, (to) => write(self.id, to));
      const aside = isHostRunning(directory) ? decide() : await whileStopped(directory, decide);
      await completeController(directory);
      const sentences = [
        `Wrote controller ${self.id} with epoch ${epoch}.`,
        await startSentence(file),
        ...(aside === null ? [] : [`The former data is in ${aside}.`]),
        "The quorum survives no failure until you add voters: see docs/operating/voters.md#add-a-voter.",
      ];
      return { message: sentences.join(" "), accessToken };
    },
  };
}

/** Completes a decided replacement, or waits until the running controller has done that. */
export async function completeController(directory: string): Promise<void> {
  for (let polls = 0; hasReplacement(directory); polls++) {
    if (!isHostRunning(directory)) return await completeWhileStopped(directory);
    if (polls === MAX_HOST_POLLS) {
      throw new Error(
        `The controller in ${directory} is running, but has not switched to the recovered data. Stop it, and repeat the command.`,
      );
    }
    await wait(POLL_MS);
  }
}

async function startSentence(file: ControllerFile): Promise<string> {
  if (!isHostRunning(file.metadataDirectory)) return "Start it.";
  const [address] = file.node.advertisedListeners;
  return await withQuorumProbe(file, async (describe) => {
    for (let polls = 0; polls < MAX_LEADER_POLLS; polls++) {
      if ((await describe([address])) !== null) return "It is the leader now.";
      await wait(POLL_MS);
    }
    return `It does not lead at ${addressText(address)} yet. Restart it if you have changed its properties.`;
  });
}

/**
 * Throws if another user owns the directory, because their controller could not open the private
 * files that we write. A directory owned by root is allowed, since it may be a volume's mount
 * point.
 */
function requireOwner(directory: string): void {
  let path = directory;
  while (!existsSync(path)) path = dirname(path);
  const { uid } = statSync(path);
  if (uid === 0 || uid === (process.getuid?.() ?? uid)) return;
  throw new Error(
    `${path} belongs to user ${uid}. Run the command as the user of the controller, for example with runuser.`,
  );
}
