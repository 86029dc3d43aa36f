/**
 * The script of a report. It replaces the static diagram of each run by an explorer: the first at once, the others when
 * they are scrolled into view.
 */
import { render } from "preact";
import type { History } from "../history.ts";
import { Explorer } from "./explorer.tsx";

async function mount(place: Element): Promise<void> {
  const packed = atob(place.getAttribute("data-history") ?? "");
  const bytes = new Uint8Array(packed.length).map((_, at) => packed.charCodeAt(at));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  const history = (await new Response(unpacked).json()) as History;
  place.removeAttribute("data-history");
  place.replaceChildren();
  render(<Explorer history={history} />, place);
}

const observer = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter(({ isIntersecting }) => isIntersecting)) {
    observer.unobserve(target);
    void mount(target);
  }
});
const [first, ...others] = document.querySelectorAll("[data-history]");
if (first !== undefined) void mount(first);
for (const place of others) observer.observe(place);
