/** The descriptions of the OpenAPI document, which are Markdown. */

/** Shows what is between backticks as code. The descriptions use no other inline markup. */
export function Prose({ text = "" }: { text: string | undefined }) {
  return (
    <>
      {text
        .split(/`([^`]+)`/)
        .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}
    </>
  );
}
