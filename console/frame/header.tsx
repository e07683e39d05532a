/** The navigation between the screens. */

import { clusterName, hasRegistry, href, isList, LIST_PATH, path } from "../state/location.ts";
import { clusterId, needsToken, phase, principal, signOut } from "../state/session.ts";
import { openSettings } from "./shortcuts.tsx";

const LINKS = {
  "/": "Status",
  "/log": "Log",
  "/topics": "Topics",
  "/brokers": "Brokers",
  "/compare": "Compare",
  "/tour": "Tour",
  "/docs": "API",
};

/** Undefined if the page shows no cluster, or a self-hosted one, which has only an ID. */
const NAME = clusterName ?? (hasRegistry && !isList ? "default" : undefined);

function Brand() {
  return (
    <span class="brand">
      <svg viewBox="0 0 24 24" aria-hidden="true">
        <circle cx="12" cy="6.5" r="5" />
        <circle cx="5.5" cy="17.5" r="5" />
        <circle cx="18.5" cy="17.5" r="5" opacity=".4" />
      </svg>
      {NAME === undefined ? (
        "Quorate"
      ) : (
        <a href={LIST_PATH} target="_self" title="Show all clusters">
          {NAME}
        </a>
      )}
    </span>
  );
}

export function ListHeader() {
  return (
    <header>
      <div class="bar plain">
        <Brand />
        {phase.value === "ready" && needsToken() && (
          <button type="button" onClick={() => signOut(null)}>
            Sign out
          </button>
        )}
      </div>
    </header>
  );
}

export function Header() {
  const current = `/${path.value.split("/")[1]}`;
  return (
    <header>
      <div class="bar">
        <Brand />
        <nav aria-label="Screens">
          {Object.entries(LINKS).map(([target, title]) => (
            <a key={target} href={href(target)} aria-current={target === current && "page"}>
              {title}
            </a>
          ))}
        </nav>
        {clusterId.value && clusterName === undefined && (
          <span class="cluster muted">
            Cluster <code>{clusterId.value}</code>
          </span>
        )}
        <button type="button" onClick={openSettings} aria-haspopup="dialog">
          {principal.value && `${principal.value} · `}Settings
        </button>
      </div>
    </header>
  );
}
