/** The console is read-only, so it shows commands that the user can copy to make changes. */

import { useRef, useState } from "preact/hooks";
import { clusterPath, topicParameter } from "../../client/http/cluster-path.ts";
import {
  atOffset,
  baseUrl,
  hasRegistry,
  isList,
  isLocal,
  isLocalCluster,
  isLoopback,
} from "../state/location.ts";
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

/** Whether a command has to send a token. A registry always requires one. */
function hasToken(isForDeployment: boolean): boolean {
  return needsToken() || (isForDeployment && hasRegistry);
}

/** Builds a curl command. With `isForDeployment`, it sends the bootstrap token. */
export function curlAt(
  method: string,
  url: string,
  json?: string,
  isForDeployment = false,
): string {
  return [
    `curl ${method === "GET" ? "" : `-X ${method} `}${quoted(url)}`,
    hasToken(isForDeployment) &&
      `-H "Authorization: Bearer $${isForDeployment ? "BOOTSTRAP" : "QUORATE"}_TOKEN"`,
    json !== undefined && `-H 'Content-Type: application/json' -d ${quoted(json)}`,
  ]
    .filter(Boolean)
    .join(" \\\n  ");
}

/** Builds a curl command for a path relative to the cluster, such as "/topics". */
export function curl(method: string, path: string, body?: unknown): string {
  const cluster = clusterPath(clusterId.value ?? "").slice("/kafka".length);
  return curlAt(method, baseUrl + cluster + path, JSON.stringify(body));
}

/** A topic's path in the API, relative to the cluster. */
export function topicApiPath(name: string): string {
  return `/topics/${encodeURIComponent(topicParameter(name))}`;
}

/** Builds a curl command that reads at the offset that the console is showing. */
export function curlRead(path: string): string {
  const at = atOffset.value;
  return curl(
    "GET",
    at === undefined ? path : `${path}${path.includes("?") ? "&" : "?"}at_offset=${at}`,
  );
}

export function quorate(args: string, url = baseUrl): string {
  // Commands send the token of `npm start` only to the address that it has printed.
  return `quorate ${args} --url ${quoted(isLocal ? url.replace("//localhost", "//127.0.0.1") : url)}`;
}

/** The command that starts the demo, at this page's port if that is on the user's computer. */
export function demoCommand(): string {
  const keepsPort = isLoopback && !["", "8787"].includes(location.port);
  return `npm start -- --demo${keepsPort ? ` --http-port ${location.port}` : ""}`;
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

interface SetupProps {
  /** Whether the commands need the bootstrap token, rather than an access token. */
  isForDeployment?: boolean;
  /** Whether the commands use only curl, and not `quorate`. */
  isCurl?: boolean;
}

/** The line that prepares a new terminal for the commands after it, if they need one. */
export function Setup({ isForDeployment = isList, isCurl = false }: SetupProps) {
  // `quorate` finds the bootstrap token of `npm start` by itself.
  if (isForDeployment ? isLocal && !isCurl : isLocalCluster)
    return (
      <Command
        label="In a new terminal, first run this in the folder of npm start"
        text=". .wrangler/quorate/env"
      />
    );
  const [name, token] = isForDeployment
    ? ["BOOTSTRAP_TOKEN", `the bootstrap token${isLocal ? " from .dev.vars" : ""}`]
    : ["QUORATE_TOKEN", "your access token"];
  const asksToken = hasToken(isForDeployment);
  const steps = [
    !isCurl && 'export PATH="$PWD/ops:$PATH"',
    asksToken && `printf 'Token: '; read -rs ${name}; export ${name}`,
  ].filter(Boolean);
  if (steps.length === 0) return null;
  return (
    <Command
      label={`In a new terminal, first run this${isCurl ? "" : " in a clone of Quorate"}${asksToken ? `, and paste ${token}` : ""}`}
      text={steps.join("; ")}
    />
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
        The console is read-only. Changes apply to the live cluster. For Kafka's tools, set{" "}
        <code>BROKER</code> to the host and port of a broker.
      </p>
      <Setup />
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
