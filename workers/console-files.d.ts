/**
 * The text of each file of the web console, by its URL path. `tools/build/console.ts` builds the
 * module.
 */
declare const files: Readonly<Record<string, string>>;
export default files;
