/** Shows the result of the last action. */
export function StatusMessage({ text }: { text: string }) {
  return text === "" ? null : (
    <p class="panel notice told" role="status">
      {text}
    </p>
  );
}
