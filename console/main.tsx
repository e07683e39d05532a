/** The entry point of the web console (docs/getting-started/console.md). */

import { render } from "preact";
import { App, ListApp } from "./frame/app.tsx";
import { handleShortcut } from "./frame/shortcuts.tsx";
import { revealHiddenCharacters } from "./parts/hidden-characters.ts";
import { monitorActivity } from "./state/activity.ts";
import { interceptLinks, isList } from "./state/location.ts";
import { connect } from "./state/session.ts";

revealHiddenCharacters();
monitorActivity();
interceptLinks();
if (!isList) addEventListener("keydown", handleShortcut);
void connect();
render(isList ? <ListApp /> : <App />, document.getElementById("console") ?? document.body);
