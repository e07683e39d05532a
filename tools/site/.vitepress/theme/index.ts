/** The default theme, with the fonts of the system and the colours of the console. */

import theme from "vitepress/theme-without-fonts";
import "./site.css";

export default theme;
