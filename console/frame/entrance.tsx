/** What the console shows until it can read a cluster. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { Command, quorate, quoted } from "../parts/commands.tsx";
import { Heading, submitting } from "../parts/layout.tsx";
import { ListLink, State } from "../parts/text.tsx";
import { clusterName, hasRegistry, isList } from "../state/location.ts";
import { accountLimit, phase, signIn, signInProblem } from "../state/session.ts";
import { AccountLimitNotice, LostNotice } from "./notices.tsx";

const NAME = clusterName ?? "default";
/** Whether this could be the local cluster that `npm start` creates. */
const IS_LOCAL =
  hasRegistry &&
  !isList &&
  NAME === "default" &&
  ["localhost", "127.0.0.1"].includes(location.hostname);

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
          {IS_LOCAL && (
            <p>
              <code>npm start</code> creates this cluster when it starts.
            </p>
          )}
          <Command
            label="Create it, with the bootstrap token in BOOTSTRAP_TOKEN"
            text={quorate(hasRegistry ? `cluster create ${quoted(NAME)}` : "cluster create")}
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
      return <div class="skeleton" role="status" aria-busy="true" aria-label="Connecting" />;
  }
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
      {IS_LOCAL && (
        <p>
          Under <code>npm start</code>, open the link that it has printed after “Console”. That link
          signs you in.
        </p>
      )}
      <form onSubmit={submitting((field) => signIn(field("token"), field("keep") !== ""))}>
        {signInProblem.value && (
          <p role="alert">
            <State tone="critical">{signInProblem.value}</State>
          </p>
        )}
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
            pattern="\s*[!-~]+\s*"
            placeholder={isList ? undefined : "kr_…"}
            autocomplete="current-password"
          />
        </label>
        <label class="row">
          <input name="keep" type="checkbox" /> Stay signed in until this tab is closed
        </label>
        <button type="submit" class="primary">
          Sign in
        </button>
      </form>
      {!isList && (
        <>
          <Command
            label="An administrator creates a token, with their own in QUORATE_TOKEN"
            text={quorate("token create --principal User:viewer")}
          />
          <Command
            label="A new user has no permissions, so the administrator also grants read access"
            text={quorate("acl allow User:viewer --read-only")}
          />
          <ListLink />
        </>
      )}
    </div>
  );
}
