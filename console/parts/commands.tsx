/** The console is read-only, so it shows commands that the user can copy to make changes. */

import { useRef, useState } from "preact/hooks";
import { clusterPath } from "../../client/http/cluster-path.ts";
import { atOffset, baseUrl } from "../state/location.ts";
import { clusterId, needsToken } from "../state/session.ts";
import { revealed } from "./hidden-characters.ts";

const CONFIRMATION_MS = 2000;

/**
 * Quotes an argument for a POSIX shell. A name can come from a crafted link, so every name in a
 * command must pass through here.
 */
export function quoted(text: string): string {
  return /^[\w.:/=,@-]+$/.test(text) ? text : `'${revealed(text).replaceAll("'", "'\\''")}'`;
}

/** Builds a curl command for a path on this gateway. */
export function curlAt(method: string, path: string, body?: unknown): string {
  return [
    `curl ${method === "GET" ? "" : `-X ${method} `}${quoted(baseUrl + path)}`,
    needsToken() && '-H "Authorization: Bearer $QUORATE_TOKEN"',
    body !== undefined && `-H 'Content-Type: application/json' -d ${quoted(JSON.stringify(body))}`,
  ]
    .filter(Boolean)
    .join(" \\\n  ");
}

/** Builds a curl command for a path relative to the cluster, such as "/topics". */
export function curl(method: string, path: string, body?: unknown): string {
  return curlAt(method, clusterPath(clusterId.value ?? "").slice("/kafka".length) + path, body);
}

/** Builds a curl command that reads at the offset that the console is showing. */
export function curlRead(path: string): string {
  const at = atOffset.value;
  return curl(
    "GET",
    at === undefined ? path : `${path}${path.includes("?") ? "&" : "?"}at_offset=${at}`,
  );
}

export function quorate(args: string): string {
  return `quorate ${args} --url ${quoted(baseUrl)}`;
}

export function kafkaTool(name: string, args: string): string {
  return `kafka-${name}.sh --bootstrap-server "$BROKER" ${args}`;
}

export function Command({ label, text }: { label?: string; text: string }) {
  const code = useRef<HTMLElement>(null);
  const [caption, setCaption] = useState("Copy");
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setCaption("Copied");
    } catch {
      // The clipboard API needs HTTPS or loopback. Select the text so that the user can copy it.
      if (code.current !== null) getSelection()?.selectAllChildren(code.current);
      setCaption("Selected");
    }
    setTimeout(() => setCaption("Copy"), CONFIRMATION_MS);
  };
  return (
    <>
      {label && <p class="command-label">{label}:</p>}
      <div class="command">
        <code ref={code}>{text.split(/(\n)/)}</code>
        <button type="button" aria-live="polite" onClick={copy}>
          {caption}
        </button>
      </div>
    </>
  );
}

/** Lists the tasks related to a screen, each with one or more alternative commands. */
export function Commands({ tasks }: { tasks: Readonly<Record<string, readonly string[]>> }) {
  return (
    <details class="commands">
      <summary>
        <strong>Commands</strong> <span class="muted">{Object.keys(tasks).join(" · ")}</span>
      </summary>
      <p class="muted">
        The console is read-only. Changes apply to the live cluster. <code>$BROKER</code> is the
        host and port of a broker; <code>quorate</code> is short for <code>npx quorate</code>.
      </p>
      {Object.entries(tasks).map(([task, texts]) => (
        <div key={task}>
          <p class="command-label">
            <strong>{task}</strong>
          </p>
          {texts.map((text) => (
            <Command key={text} text={text} />
          ))}
        </div>
      ))}
    </details>
  );
}
