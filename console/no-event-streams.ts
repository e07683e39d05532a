/**
 * Takes the place of the package eventsource-parser in the console's bundle. The client's feeds
 * import it, but the console only polls, so it would be downloaded for nothing.
 */

export function createParser(): never {
  throw new Error("The console is built without event streams. See tools/build/console.ts.");
}
