/**
 * Makes whole table rows clickable. A click is forwarded to the row's link, the element with the
 * class `row`. Keyboard users use that link directly.
 */
export function enableRowClicks() {
  addEventListener("click", (event) => {
    const at = event.target;
    if (!(at instanceof Element) || event.defaultPrevented || at.closest("a, button, input, select, label, summary") !== null) {
      return;
    }
    // Do not navigate when the user is selecting text.
    if (getSelection()?.isCollapsed !== false) {
      at.closest("tbody tr")?.querySelector<HTMLElement>(":scope > * > .row")?.click();
    }
  });
}
