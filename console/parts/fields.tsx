/** The fields of filters and forms, and the message for input that cannot be read. */

import { here, navigate, param } from "../state/location.ts";
import { State } from "./text.tsx";

/** A field for the URL parameter `name`. */
export function Search({ name, label }: { name: string; label: string }) {
  return (
    <input
      type="search"
      name={name}
      aria-label={label}
      placeholder={label}
      autocomplete="off"
      autocapitalize="off"
      spellcheck={false}
      value={param(name) ?? ""}
      onInput={({ currentTarget }) =>
        navigate(
          here({ [name]: currentTarget.value, rows: undefined, before: undefined }),
          "replace",
        )
      }
    />
  );
}

/** A submit handler that passes on the text of the form's fields. */
export function submitting(
  use: (field: (name: string) => string) => unknown,
): (event: Event) => void {
  return (event) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    use((name) => String(data.get(name) ?? "").trim());
  };
}

interface SelectProps {
  name: string;
  label: string;
  /** Each entry has a value and its title. */
  options: readonly (readonly [string, string])[];
  /** The parameters that a new choice makes obsolete. */
  resets?: Readonly<Record<string, undefined>>;
}

/**
 * A menu for the URL parameter `name`. It also shows a value from a link that it does not offer.
 */
export function Select({ name, label, options, resets }: SelectProps) {
  const value = param(name) ?? "";
  const isOffered = options.some(([option]) => option === value);
  return (
    <select
      aria-label={label}
      value={value}
      onChange={({ currentTarget }) => navigate(here({ [name]: currentTarget.value, ...resets }))}
    >
      {[...options, ...(isOffered ? [] : [[value, value]])].map(([option, title]) => (
        <option key={option} value={option}>
          {title}
        </option>
      ))}
    </select>
  );
}

/** Says why input was refused. Renders nothing without a reason. */
export function Refusal({ reason }: { reason: string | null }) {
  if (reason === null) return null;
  return (
    <p class="refusal" role="alert">
      <State tone="critical">{reason}</State>
    </p>
  );
}
