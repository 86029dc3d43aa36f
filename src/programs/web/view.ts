/** The query of the page's URL, which decides what it shows. A link that changes only the query loads no document. */
import type { TargetedMouseEvent } from "preact";
import { signal } from "@preact/signals";

/** The query of the URL; it changes with `follow`, `show` and the buttons of the browser. */
export const view = signal(new URLSearchParams(location.search));
addEventListener("popstate", () => (view.value = new URLSearchParams(location.search)));

/** Replaces the query without a new entry in the history, for text while it is typed. */
export function show(next: URLSearchParams): void {
  const query = next.toString();
  history.replaceState(null, "", `${location.pathname}${query === "" ? "" : `?${query}`}`);
  view.value = next;
}

/** For the `onClick` of links that may lead to another view of the same page. */
export function follow(event: TargetedMouseEvent<HTMLAnchorElement>): void {
  const { pathname, search, href } = event.currentTarget;
  const isForBrowser = event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  if (isForBrowser || pathname !== location.pathname) return;
  event.preventDefault();
  history.pushState(null, "", href);
  view.value = new URLSearchParams(search);
}
