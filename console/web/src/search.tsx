import { useEffect, useRef, useState } from "preact/hooks";

/** Debounces URL updates, because browsers limit their rate. */
const DEBOUNCE_MS = 120;

interface Props {
  label: string;
  value: string;
  onInput: (value: string) => void;
  /** Whether the `/` key focuses this field. True for one field per page. */
  slash?: boolean;
}

/** Filters a list. `/` focuses the field, Escape clears it, and the down arrow enters the list. */
export function Search({ label, value, onInput, slash: isFirst = true }: Props) {
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState(value);
  const lastValue = useRef(value);
  const timer = useRef(0);
  useEffect(() => {
    if (value !== lastValue.current) {
      // The value was changed by the Back button or a link.
      lastValue.current = value;
      setTyped(value);
    }
  }, [value]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const type = (text: string) => {
    setTyped(text);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      lastValue.current = text;
      onInput(text);
    }, DEBOUNCE_MS);
  };
  useEffect(() => {
    if (!isFirst) {
      return;
    }
    const slash = (event: KeyboardEvent) => {
      const types = event.target instanceof HTMLElement && event.target.matches("input, textarea, select");
      if (event.key === "/" && !types && !event.ctrlKey && !event.metaKey && !event.altKey) {
        event.preventDefault();
        field.current?.focus();
        field.current?.select();
      }
    };
    addEventListener("keydown", slash);
    return () => removeEventListener("keydown", slash);
  }, []);
  return (
    <label class="search">
      <span class="unseen">{label}</span>
      <input
        ref={field}
        type="search"
        placeholder={label}
        value={typed}
        autocomplete="off"
        spellcheck={false}
        onInput={(event) => type(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key === "ArrowDown") {
            event.preventDefault();
            document.querySelector<HTMLElement>("[data-row]")?.focus();
          }
          if (event.key === "Escape") {
            type("");
          }
        }}
      />
      {isFirst && <kbd aria-hidden="true">/</kbd>}
    </label>
  );
}

/** Moves the focus between a table's row links with the arrow keys, Home and End. */
export function onRowKeyDown(event: KeyboardEvent & { currentTarget: HTMLElement }) {
  const stops = [...event.currentTarget.querySelectorAll<HTMLElement>("[data-row]")];
  const at = stops.indexOf(document.activeElement as HTMLElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: stops.length - 1 }[event.key];
  if (at >= 0 && to !== undefined && stops[to] !== undefined) {
    event.preventDefault();
    stops[to].focus();
  }
}
