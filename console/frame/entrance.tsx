/** What the console shows until it can read a cluster. */

import { signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Command, quorate, quoted, Setup } from "../parts/commands.tsx";
import { Refusal, submitting } from "../parts/fields.tsx";
import { Heading } from "../parts/layout.tsx";
import { ListLink } from "../parts/text.tsx";
import { tokenOf } from "../state/input.ts";
import {
  clusterName,
  deploymentUrl,
  hasRegistry,
  isList,
  isLocalCluster,
} from "../state/location.ts";
import { accountLimit, needsToken, phase, signIn, signInProblem } from "../state/session.ts";
import { AccountLimitNotice, LostNotice } from "./notices.tsx";

const NAME = clusterName ?? "default";
/** The form is removed while a token is checked, so its checkbox is kept here. */
const staysSignedIn = signal(false);

export function Entrance() {
  switch (phase.value) {
    case "sign-in":
      return <SignIn />;
    case "no-cluster":
      return (
        <div class="entrance">
          <Heading
            title={hasRegistry ? `There is no cluster named ${NAME}` : "There is no cluster yet"}
            about="The gateway runs. This page continues as soon as the cluster exists."
          />
          {isLocalCluster && (
            <p>
              <code>npm start</code> creates this cluster when it starts.
            </p>
          )}
          <Setup isForDeployment />
          <Command
            label={
              hasRegistry ? "Create it" : "Create it, with the bootstrap token in BOOTSTRAP_TOKEN"
            }
            text={quorate(
              hasRegistry ? `cluster create ${quoted(NAME)}` : "cluster create",
              deploymentUrl,
            )}
          />
          <ListLink />
        </div>
      );
    case "lost":
      return (
        <div class="entrance">
          <Heading title={`Cluster ${NAME} needs a recovery`} />
          <LostNotice />
        </div>
      );
    case "unreachable":
      return (
        <div class="entrance">
          <Heading
            title="The controllers do not respond"
            about={
              accountLimit.value === null &&
              "Check that a majority of them is running. This page keeps trying."
            }
          />
          {accountLimit.value !== null && <AccountLimitNotice />}
        </div>
      );
    default:
      return (
        <p class="entrance" role="status" aria-busy="true">
          {needsToken() ? "Checking the token…" : "Connecting…"}
        </p>
      );
  }
}

function submitToken(text: string): void {
  const token = tokenOf(text);
  if (token !== undefined) signIn(token, staysSignedIn.value);
  else signInProblem.value = "This is not a token. A token is one word, in ASCII characters.";
}

function SignIn() {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  return (
    <div class="entrance">
      <Heading
        title="Sign in"
        about={
          isList
            ? "The list of clusters requires the bootstrap token, the secret BOOTSTRAP_TOKEN. The console only reads."
            : `${clusterName === undefined ? "This cluster" : `Cluster ${clusterName}`} requires an access token. The console only reads.`
        }
      />
      {isLocalCluster && (
        <p>
          Under <code>npm start</code>, open the link that it has printed after “Console”. That link
          signs you in, and you can also paste it below. If that line names a token file, paste the
          token from the file instead.
        </p>
      )}
      <form onSubmit={submitting((field) => submitToken(field("token")))}>
        <Refusal reason={signInProblem.value} />
        {/* A password manager would otherwise offer the token of another cluster. */}
        {hasRegistry && (
          <input hidden readOnly autocomplete="username" value={isList ? "(deployment)" : NAME} />
        )}
        <label>
          {isList ? "Bootstrap token" : "Access token"}{" "}
          <input
            ref={input}
            name="token"
            type="password"
            required
            placeholder={isList ? undefined : "kr_…"}
            autocomplete="current-password"
          />
        </label>
        <label class="row">
          <input
            type="checkbox"
            checked={staysSignedIn.value}
            onChange={({ currentTarget }) => {
              staysSignedIn.value = currentTarget.checked;
            }}
          />{" "}
          Stay signed in until this tab is closed
        </label>
        <button type="submit" class="primary">
          Sign in
        </button>
      </form>
      {!isList && (
        <>
          <h2>For administrators: create a token</h2>
          <Setup />
          <Command
            label="Create the token"
            text={quorate("token create --principal User:viewer")}
          />
          <Command
            label="A new user has no permissions, so also grant read access"
            text={quorate("acl allow User:viewer --read-only")}
          />
          <ListLink />
        </>
      )}
    </div>
  );
}
