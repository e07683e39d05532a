// Writes one metadata directory for each `quorate controller`. The operator copies them to their
// machines.

import { present } from "../../src/base/assert.ts";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import { addressText } from "../controller/controller-file.ts";
import { writeMetadataDirectory } from "../storage/data/metadata-directory.ts";
import { databaseOf, processFolder } from "../storage/databases/controller-databases.ts";
import { makePrivate } from "../storage/secrets/private-files.ts";
import { newRestore, writeDatabase } from "./folder-target.ts";
import { directoryOf, type OutputOptions, outputTarget } from "./output-target.ts";
import type { Source } from "./source.ts";
import type { Target } from "./target.ts";

/** Throws if the output exists. */
export function directoriesTarget(source: Source, options: OutputOptions): Target {
  return outputTarget(source, options, "Quorate", async (staging, controllers) => {
    const { voters, write, ...written } = await newDirectories(
      source,
      controllers,
      source.listenerName,
    );
    for (const { id } of voters) write(id, directoryOf(staging, id));
    const list = voters.map((voter) => `${voter.id}@${addressText(voter)}:${voter.directoryId}`);
    const note = `To replace a disk later: quorate format --recover --initial-controllers ${list.join()}`;
    return { ...written, note };
  });
}

/** The new voters, and the function that writes the metadata directory of one of them. */
export async function newDirectories(
  source: Source,
  controllers: Target["controllers"],
  listenerName: string,
) {
  const {
    document: restored,
    snapshot,
    epoch,
    accessToken,
  } = await newRestore(source, controllers);
  const voters = restored.controllers.map((voter) => ({ ...voter, listenerName }));
  const restore = {
    ...present(restored.restore, "a restore has an origin"),
    sourceEnd: source.snapshot.id,
    excludesFormerVoters: true,
  } as const;
  const write = (id: number, directory: string): void => {
    const { directoryId } = present(
      voters.find((voter) => voter.id === id),
      "the controller is a voter",
    );
    const document: FormatDocument = {
      ...restored,
      restore,
      controllers: voters,
      node: { id, directoryId },
    };
    writeDatabase(databaseOf(processFolder(directory), id), snapshot, document);
    writeMetadataDirectory(directory, document, { mayStartEmpty: false });
    makePrivate(processFolder(directory));
  };
  return { voters, epoch, accessToken, write };
}
