/**
 * Keyboard shortcuts for moving between pages and rows. None of them changes anything, and only Escape works while the
 * user is typing. Those of single characters can be switched off, because speech input or a tremor can press keys that
 * were not meant (WCAG 2.1.4).
 */
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { keepChoice, readChoice } from "./choices.ts";

const places: Readonly<Record<string, readonly [path: string, name: string]>> = {
  o: ["/", "Overview"],
  b: ["/spanner", "Bolts"],
  e: ["/envoys", "Envoys"],
  r: ["/runs", "Runs"],
  p: ["/policy", "Policy"],
  l: ["/license", "License"],
};

const shortcuts: readonly (readonly [keys: string, means: string])[] = [
  ["/", "Search"],
  ["j k", "Next or previous row"],
  ["Enter", "Open row"],
  ...Object.entries(places).map(([key, [, name]]) => [`g ${key}`, name] as const),
  ["Esc", "Close, or clear search"],
  ["?", "Show shortcuts"],
];

const areLettersOn = (): boolean => readChoice("shortcuts") !== "off";

export function watchKeys(): void {
  let previousKey = "";
  document.addEventListener("keydown", (event) => {
    const { key, target, ctrlKey, metaKey, altKey } = event;
    if (key === "Escape") return leave(target);
    const isTyping = target instanceof HTMLElement && target.matches("input, select, textarea");
    const isElsewhere = isTyping || ctrlKey || metaKey || altKey || document.querySelector("dialog[open]") !== null;
    if (isElsewhere || !areLettersOn()) return;
    const place = previousKey === "g" ? places[key] : undefined;
    previousKey = key;
    if (place !== undefined) location.assign(place[0]);
    else if (key === "/") focusSearch(event);
    else if (key === "?") showShortcuts();
    else if (key === "j" || key === "k") focusRow(key === "j" ? 1 : -1);
  });
}

export function showShortcuts(): void {
  document.querySelector<HTMLDialogElement>("dialog.keys")?.showModal();
}

/** The list of keys, which the shell of every page holds. */
export function Shortcuts(): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const [areOn, setOn] = useState(areLettersOn);
  const choose = (isOn: boolean): void => {
    keepChoice("shortcuts", isOn ? "on" : "off");
    setOn(isOn);
  };
  return (
    <dialog class="keys" ref={dialog} aria-labelledby="keys-title">
      <h2 id="keys-title">Keyboard shortcuts</h2>
      <dl>
        {shortcuts.map(([keys, means]) => (
          <div key={keys}>
            <dt>
              {keys.split(" ").map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>{means}</dd>
          </div>
        ))}
      </dl>
      <div class="foot">
        <label>
          <input type="checkbox" checked={areOn} onChange={(event) => choose(event.currentTarget.checked)} />
          Single characters work as shortcuts
        </label>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
    </dialog>
  );
}

/** Closes an open menu, or empties the search; the browser itself closes a dialog. */
function leave(target: EventTarget | null): void {
  const menu = document.querySelector<HTMLDetailsElement>("details.menu[open]");
  if (menu !== null) {
    menu.open = false;
    menu.querySelector("summary")?.focus();
  } else if (target instanceof HTMLInputElement && target.type === "search") {
    if (target.value === "") target.blur();
    target.value = "";
    target.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

function focusSearch(event: KeyboardEvent): void {
  const search = document.querySelector<HTMLInputElement>("input[type=search]");
  if (search === null) return;
  event.preventDefault();
  search.focus();
}

/** The real focus moves, so Enter opens the row and a screen reader reads it. */
function focusRow(step: 1 | -1): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>("main tbody th a")];
  const at = links.findIndex((link) => link === document.activeElement);
  const next = links[at === -1 ? 0 : at + step];
  next?.focus();
  next?.scrollIntoView({ block: "nearest" });
}
