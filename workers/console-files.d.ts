/** The text of each file of the web console, by its URL path. `cli/hosts/console-build.ts` builds the module. */
declare const files: Readonly<Record<string, string>>;
export default files;
