// Defines the `quorate token` and `quorate acl` commands, which token.ts and acl.ts implement.

import { type Command, Option } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { firstTokenText } from "../../host/storage/secrets/first-token.ts";
import { parseToken } from "../../src/controller/call-data/access-token-text.ts";
import { addValue, checkPrincipal, integerOf } from "../command/arguments.ts";
import { addClientCommand, connectionArguments, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { show } from "../command/output.ts";
import { aclsOf, allowRoles, listAcls, type Roles, removeAllGrants, removeRoles } from "./acl.ts";
import { createToken, listTokens, revokeToken, rotateToken } from "./token.ts";

interface CreateOptions {
  readonly principal?: string;
  readonly description?: string;
  readonly expiresIn?: number;
}

export function addAccessCommands(program: Command): void {
  addTokenCommands(program);
  const acl = program.command("acl").description("grant and remove roles, and list ACLs");
  const add = (name: string, description: string): Command =>
    addClientCommand(acl, `${name} <principal>`, description)
      .option("--read-only", "read all metadata, including the decoded log, but no messages")
      .option("--monitor", "describe the cluster and read its metrics")
      .option("--create-prefix <prefix>", "create and describe topics with this prefix", addValue)
      .option(
        "--manage-prefix <prefix>",
        "create, describe, change and delete topics with this prefix",
        addValue,
      );
  add("allow", "grant roles to a principal, such as User:bob")
    .addOption(yesOption())
    .action(run(allowRoles));
  add("remove", "take roles away from a principal")
    .addOption(
      new Option("--all", "remove every ACL that allows this principal something").conflicts([
        "readOnly",
        "monitor",
        "createPrefix",
        "managePrefix",
      ]),
    )
    .addOption(yesOption())
    .action(run(remove));
  addClientCommand(acl, "list [principal]", "list ACLs").action(run(listAcls));
}

async function remove(
  client: QuorateClient,
  principal: string,
  options: Roles & ConfirmOptions & { readonly all?: boolean },
) {
  if (options.all === true) {
    checkPrincipal(principal);
    await confirm(options, `This removes every ACL that allows ${principal} something.`);
    return removeAllGrants(client, principal);
  }
  const operations = new Set(aclsOf(principal, options).map(({ operation }) => operation));
  await confirm(
    options,
    `This removes the ACLs of these roles (${[...operations].join(", ")}) from ${principal}, even if another of its roles needs them.`,
  );
  return removeRoles(client, principal, options);
}

/** People paste a whole token in place of its ID. Its secret must not end up in a URL. */
function idOf(idOrToken: string): string {
  return parseToken(idOrToken)?.tokenId ?? idOrToken;
}

async function revoke(client: QuorateClient, idOrToken: string, options: ConfirmOptions) {
  const id = idOf(idOrToken);
  if (!options.yes) {
    const { principal } = (await client.accessTokens.get(id)).value;
    await confirm(options, `This permanently revokes access token ${id} of ${principal}.`);
  }
  return revokeToken(client, id);
}

function addTokenCommands(program: Command): void {
  const token = program
    .command("token")
    .description("create, list, rotate and revoke access tokens");
  addClientCommand(token, "create", "create an access token and print it")
    .option(
      "--principal <name>",
      "who the token is for, such as User:alice, or Broker:<name> for a broker or bridge (default: you)",
    )
    .option("--description <text>", "description, shown by `token list`")
    .option("--expires-in <seconds>", "lifetime in seconds (default: unlimited)", integerOf)
    .action(
      run((client, { principal, description, expiresIn }: CreateOptions, command: Command) => {
        const request = { principal, description, expires_in_seconds: expiresIn };
        return createToken(client, request, connectionArguments(command));
      }),
    );
  token
    .command("first")
    .description(
      "print a self-hosted cluster's first administrator token, which is derived from BOOTSTRAP_TOKEN",
    )
    .requiredOption("-t, --cluster-id <id>", "the cluster ID")
    .action(async ({ clusterId }: { readonly clusterId: string }) => {
      const text = await firstTokenText(clusterId);
      show({ value: { access_token: text }, lines: [text] });
    });
  addClientCommand(token, "list", "list access tokens, without their secrets").action(
    run(listTokens),
  );
  addClientCommand(
    token,
    "rotate <token-id>",
    "replace the secret of an access token, and print the new token",
  )
    .option(
      "--overlap <seconds>",
      "how long the old secret stays valid (default: 0; required for a broker or bridge)",
      integerOf,
    )
    .action(
      run((client, id: string, { overlap }: { overlap?: number }) =>
        rotateToken(client, idOf(id), overlap),
      ),
    );
  addClientCommand(token, "revoke <token-id>", "revoke an access token")
    .addOption(yesOption())
    .action(run(revoke));
}
