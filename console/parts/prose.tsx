/** Sentences from the API and the client, which put commands and names between backticks. */

/** Shows what is between backticks as code. The sentences use no other inline markup. */
export function Prose({ text = "" }: { text: string | undefined }) {
  return (
    <>
      {text
        .split(/`([^`]+)`/)
        .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}
    </>
  );
}
