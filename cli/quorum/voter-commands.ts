// Defines the `quorate voter` commands, which voter-changes.ts and voter-state.ts implement.

import { setTimeout as wait } from "node:timers/promises";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { hasProgress, showProgress } from "../../host/output/progress.ts";
import { HINTS } from "../../workers/bindings/placement.ts";
import { integerOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { type Output, report } from "../command/output.ts";
import { isHosted, type Placement, VoterChanges } from "./voter-changes.ts";
import { listVoters } from "./voter-state.ts";

interface ChangeOptions extends Placement, ConfirmOptions {
  readonly timeout: number;
}

export function addVoterCommands(program: Command): void {
  const voter = program
    .command("voter")
    .description("list, add, remove and replace voters, and transfer the leadership");
  addClientCommand(
    voter,
    "list",
    "list the voters of the quorum, and the controllers that are not voters yet",
  ).action(run((client) => listVoters(client, wait)));
  const command = (name: string, description: string): Command =>
    addClientCommand(voter, name, description).option(
      "--timeout <seconds>",
      "give up after this time without progress",
      integerOf,
      30,
    );
  const withPlacement = (added: Command): Command =>
    added
      .addOption(
        new Option(
          "--region <name>",
          "on Cloudflare: where to create the controller (default: the region with the fewest voters)",
        ).choices(HINTS),
      )
      .option(
        "--port <port>",
        "on Cloudflare: the local port that bridges open for this controller",
        integerOf,
      );
  withPlacement(command("add", "wait until a controller has caught up, and make it a voter"))
    .argument(
      "<id>",
      "the new voter's node ID; on Cloudflare, the command creates the controller",
      nodeIdOf,
    )
    .action(
      run((client, id: number, options: ChangeOptions) =>
        change(client, options, (changes) => changes.add(id)),
      ),
    );
  command(
    "remove",
    "remove a voter from the quorum; if it is the leader, another voter takes over first",
  )
    .argument("<id>", "the voter's node ID", nodeIdOf)
    .addOption(yesOption())
    .action(run(remove));
  command("lead", "make a voter the leader")
    .argument("<id>", "the voter's node ID", nodeIdOf)
    .action(
      run((client, id: number, options: ChangeOptions) =>
        change(client, options, (changes) => changes.lead(id)),
      ),
    );
  withPlacement(
    command(
      "replace",
      "replace a voter that has lost its storage, or swap it for a new controller",
    ),
  )
    .argument("<old-id>", "the node ID of the voter to replace", nodeIdOf)
    .argument("[new-id]", "the new controller's node ID (default: keep the old ID)", nodeIdOf)
    .addOption(yesOption())
    .action(run(replace));
}

async function remove(client: QuorateClient, id: number, options: ChangeOptions) {
  await confirmDeletion(client, id, options);
  return change(client, options, (changes) => changes.remove(id));
}

async function replace(
  client: QuorateClient,
  oldId: number,
  newId: number | undefined,
  options: ChangeOptions,
) {
  await confirmDeletion(client, oldId, options);
  return change(client, options, (changes) => changes.replace(oldId, newId ?? oldId));
}

/**
 * Asks before deleting a hosted voter's storage. A self-hosted voter keeps its files, so we do not
 * ask.
 */
async function confirmDeletion(client: QuorateClient, id: number, options: ConfirmOptions) {
  if (options.yes || !isHosted((await client.quorum.get()).value)) return;
  await confirm(options, `This removes controller ${id} from the voters and deletes its storage.`);
}

async function change(
  client: QuorateClient,
  { region, port, timeout }: ChangeOptions,
  action: (changes: VoterChanges) => Promise<void>,
): Promise<Output> {
  const changes = new VoterChanges(client, {
    print: report,
    onCatchUp: hasProgress() ? showProgress : undefined,
    wait,
    timeoutMs: 1000 * timeout,
    placement: { region, port },
  });
  await action(changes);
  return { value: await changes.printTolerance(), lines: [] };
}

function nodeIdOf(text: string): number {
  if (/^\d+$/.test(text) && Number(text) < 2 ** 31) return Number(text);
  throw new InvalidArgumentError("Expected a node id from 0 to 2147483647.");
}
