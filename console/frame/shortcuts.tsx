/** Keyboard shortcuts, and the dialog that lists them with the settings. */

import { ListLink } from "../parts/text.tsx";
import { atOffset, here, href, isLocalTime, navigate } from "../state/location.ts";
import { stepBack, stepForward, travel } from "../state/moment.ts";
import { shortcutMode, theme } from "../state/preferences.ts";
import { needsToken, phase, signOut } from "../state/session.ts";
import { stepToMark } from "./time-bar.tsx";

const focus = (selector: string) => document.querySelector<HTMLElement>(selector)?.focus();
const closeSettings = () => document.querySelector("dialog")?.close();

export function openSettings(): void {
  document.querySelector("dialog")?.showModal();
}

const SHORTCUTS: Readonly<Record<string, readonly [title: string, run: () => unknown]>> = {
  ",": ["One batch back", stepBack],
  ".": ["One batch forward", stepForward],
  "[": ["Previous election or fencing", () => stepToMark(-1)],
  "]": ["Next election or fencing", () => stepToMark(1)],
  t: ["Go to an offset or a time", () => focus("[name=moment]")],
  l: ["Back to live", () => travel(() => undefined)],
  c: [
    "Compare with live",
    () => navigate(href("/compare", { from: atOffset.value, at: undefined })),
  ],
  "/": ["Search", () => focus("[type=search]")],
  "g s": ["Status", () => navigate(href("/"))],
  "g l": ["Log", () => navigate(href("/log"))],
  "g t": ["Topics", () => navigate(href("/topics"))],
  "g b": ["Brokers", () => navigate(href("/brokers"))],
  "?": ["This dialog", openSettings],
};

let previousKey = "";

export function handleShortcut(event: KeyboardEvent): void {
  const isTyping =
    (event.target as Element).closest("input:not([type=range]), select, dialog[open]") !== null;
  if (isTyping || shortcutMode.value === "off" || event.ctrlKey || event.metaKey || event.altKey)
    return;
  const shortcut = SHORTCUTS[`${previousKey} ${event.key}`] ?? SHORTCUTS[event.key];
  previousKey = event.key;
  if (shortcut === undefined) return;
  event.preventDefault();
  shortcut[1]();
}

interface ChoiceProps {
  label: string;
  value: string;
  options: Readonly<Record<string, string>>;
  set: (value: string) => void;
}

function Choice({ label, value, options, set }: ChoiceProps) {
  return (
    <label>
      {label}
      <select value={value} onChange={({ currentTarget }) => set(currentTarget.value)}>
        {Object.entries(options).map(([title, option]) => (
          <option key={title} value={option}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Settings() {
  return (
    <dialog aria-label="Settings">
      <div class="heading">
        <h2>Settings</h2>
        <div class="row">
          {phase.value === "ready" && needsToken() && (
            <button
              type="button"
              onClick={() => {
                closeSettings();
                signOut(null);
              }}
            >
              Sign out
            </button>
          )}
          <button type="button" autofocus onClick={closeSettings}>
            Close
          </button>
        </div>
      </div>
      <ListLink />
      <Choice
        label="Theme"
        value={theme.value}
        options={{ System: "", Light: "light", Dark: "dark" }}
        set={(value) => {
          theme.value = value;
        }}
      />
      <Choice
        label="Time zone"
        value={isLocalTime.value ? "local" : ""}
        options={{ UTC: "", Local: "local" }}
        set={(tz) => navigate(here({ tz }), "replace")}
      />
      <Choice
        label="Keyboard shortcuts"
        value={shortcutMode.value}
        options={{ On: "", Off: "off" }}
        set={(value) => {
          shortcutMode.value = value;
        }}
      />
      <dl>
        {Object.entries(SHORTCUTS).map(([keys, [title]]) => (
          <div key={keys}>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{title}</dd>
          </div>
        ))}
      </dl>
    </dialog>
  );
}
