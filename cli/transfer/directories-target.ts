// Writes one metadata directory for each `quorate controller`. The operator copies them to their machines.

import type { FormatDocument } from "../../src/controller/api/format-document.ts";
import { addressText } from "../controller/controller-file.ts";
import { writeMetadataDirectory } from "../data/metadata-directory.ts";
import { databaseOf, processFolder } from "../hosts/controller-databases.ts";
import { makePrivate } from "../secrets/private-files.ts";
import { newRestore, writeDatabase } from "./folder-target.ts";
import { directoryOf, type OutputOptions, outputTarget } from "./output-target.ts";
import type { Source } from "./source.ts";
import type { Target } from "./target.ts";

/** Throws if the output exists. */
export function directoriesTarget(source: Source, options: OutputOptions): Target {
  return outputTarget(source, options, "Quorate", async (staging, controllers) => {
    const { document: restored, epoch, accessToken } = await newRestore(source, controllers);
    const voters = restored.controllers.map((voter) => ({
      ...voter,
      listenerName: source.listenerName,
    }));
    for (const { id, directoryId } of voters) {
      const document: FormatDocument = {
        ...restored,
        controllers: voters,
        node: { id, directoryId },
      };
      const directory = directoryOf(staging, id);
      writeDatabase(databaseOf(processFolder(directory), id), source.snapshot, document);
      writeMetadataDirectory(directory, document, { mayStartEmpty: false });
      makePrivate(processFolder(directory));
    }
    const list = voters.map((voter) => `${voter.id}@${addressText(voter)}:${voter.directoryId}`);
    const note = `To replace a disk later: quorate format --recover --initial-controllers ${list.join()}`;
    return { epoch, accessToken, note };
  });
}
