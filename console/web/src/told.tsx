/** Shows the result of the last action. */
export function Told({ text }: { text: string }) {
  return text === "" ? null : (
    <p class="panel notice told" role="status">
      {text}
    </p>
  );
}
