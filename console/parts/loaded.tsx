/** Shows a query in each of its states: loading, failed, outdated and loaded. */

import type { ComponentChildren } from "preact";
import { messageOf } from "../../client/http/quorate-error.ts";
import { verdictOf } from "../../client/http/verdict.ts";
import { atOffset } from "../state/location.ts";
import { isQuorumDown, type Query } from "../state/query.ts";
import { principal } from "../state/session.ts";
import { Command, quorate, quoted, Setup } from "./commands.tsx";
import { Empty } from "./layout.tsx";
import { Prose } from "./prose.tsx";
import { State } from "./text.tsx";

interface LoadedProps<T> {
  query: Query<T>;
  /** The resource's name, for the "does not exist" message after a 404. */
  name?: string;
  children: (value: T) => ComponentChildren;
}

export function Loaded<T>({ query: { value, error, isLoading }, name, children }: LoadedProps<T>) {
  const isDown = isQuorumDown.value;
  if (value === undefined && isDown)
    return <p class="muted unavailable">This part loads when the cluster responds again.</p>;
  if (value === undefined && error === undefined)
    return <div class="skeleton" role="status" aria-busy="true" aria-label="Loading" />;
  const isOutdated = error !== undefined || (isDown && atOffset.value === undefined);
  return (
    <div aria-busy={isLoading} class={isOutdated && value !== undefined ? "outdated" : undefined}>
      {error !== undefined && !isDown && <Problem error={error} name={name} />}
      {value !== undefined && children(value)}
    </div>
  );
}

function Problem({ error, name }: { error: unknown; name: string | undefined }) {
  const status = verdictOf(error);
  const message = <Prose text={messageOf(error)} />;
  if (status === 404 && name !== undefined) {
    return (
      <Empty
        title={`${name} does not exist${atOffset.value === undefined ? "" : ` at offset ${atOffset.value}`}.`}
      >
        <p>Use the time bar to look at another moment.</p>
      </Empty>
    );
  }
  if (status === 403) {
    return (
      <Empty title="This part needs another permission.">
        <p>{message}</p>
        <Setup />
        <Command
          label="An administrator can grant everything that the console needs, with their own token"
          text={quorate(`acl allow ${quoted(principal.value ?? "User:ANONYMOUS")} --read-only`)}
        />
      </Empty>
    );
  }
  return (
    <p class="problem" role="alert">
      <State tone="critical">Cannot load this part.</State> {message}
    </p>
  );
}
