/** What the console shows until it can read a cluster. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { Command, quorate } from "../parts/commands.tsx";
import { Heading, submitting } from "../parts/layout.tsx";
import { State } from "../parts/text.tsx";
import { phase, signIn, signInProblem } from "../state/session.ts";

export function Entrance() {
  switch (phase.value) {
    case "sign-in":
      return <SignIn />;
    case "no-cluster":
      return (
        <div class="entrance">
          <Heading
            title="There is no cluster yet"
            about="The gateway runs. This page continues as soon as the cluster exists."
          />
          <Command
            label="Create it, with the bootstrap token in BOOTSTRAP_TOKEN"
            text={quorate("create-cluster")}
          />
        </div>
      );
    case "unreachable":
      return (
        <div class="entrance">
          <Heading
            title="The controllers do not respond"
            about="Check that a majority of them is running. This page keeps trying."
          />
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
        about="This cluster requires an access token. The console only reads."
      />
      <form onSubmit={submitting((field) => signIn(field("token"), field("keep") !== ""))}>
        {signInProblem.value && (
          <p role="alert">
            <State tone="critical">{signInProblem.value}</State>
          </p>
        )}
        <label>
          Access token{" "}
          <input
            ref={input}
            name="token"
            type="password"
            required
            pattern="\s*[!-~]+\s*"
            placeholder="kr_…"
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
      <Command
        label="An administrator creates a token, which is read-only if the authorizer is on"
        text={`${quorate("token create --principal User:viewer")}\n${quorate("acl allow User:viewer --read-only")}`}
      />
    </div>
  );
}
