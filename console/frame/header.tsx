/** The navigation between the screens. */

import { href, path } from "../state/location.ts";
import { clusterId, principal } from "../state/session.ts";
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

export function Header() {
  const current = `/${path.value.split("/")[1]}`;
  return (
    <header>
      <div class="bar">
        <span class="brand">
          <svg viewBox="0 0 24 24" aria-hidden="true">
            <circle cx="12" cy="6.5" r="5" />
            <circle cx="5.5" cy="17.5" r="5" />
            <circle cx="18.5" cy="17.5" r="5" opacity=".4" />
          </svg>
          Quorate
        </span>
        <nav aria-label="Screens">
          {Object.entries(LINKS).map(([target, title]) => (
            <a key={target} href={href(target)} aria-current={target === current && "page"}>
              {title}
            </a>
          ))}
        </nav>
        {clusterId.value && (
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
