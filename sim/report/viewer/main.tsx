/**
 * The script of a report. It replaces the static diagram of each run by an explorer: that of the run in the address at
 * once, the others when they are scrolled into view. A run opens at its first violation, or else at its last change.
 */
import { render } from "preact";
import type { History } from "../history.ts";
import { changeMoments } from "../snapshot.ts";
import { momentIn, readAddress, writeAddress } from "./address.tsx";
import { Clock } from "./clock.tsx";
import { Explorer } from "./explorer.tsx";
import { unpack } from "./packed.tsx";

const places = [...document.querySelectorAll("[data-history]")];
const address = readAddress();
const linked = places[Number(address.get("run") ?? 1) - 1] ?? places[0];

async function mount(place: Element): Promise<void> {
  const history = JSON.parse(await unpack(place.getAttribute("data-history") ?? "")) as History;
  const linkedUs = place === linked ? momentIn(address) : null;
  const clock = new Clock();
  clock.limitTo(history, linkedUs ?? history.violations[0]?.atUs ?? changeMoments(history).at(-1));
  place.removeAttribute("data-history");
  place.replaceChildren();
  render(<Explorer history={history} clock={clock} />, place);
  if (linkedUs !== null) place.scrollIntoView();
  let shownUs = clock.textUs.value;
  clock.textUs.subscribe((atUs) => {
    if (atUs !== shownUs) writeAddress(atUs, { run: String(places.indexOf(place) + 1) });
    shownUs = atUs;
  });
}

const observer = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter(({ isIntersecting }) => isIntersecting)) {
    observer.unobserve(target);
    void mount(target);
  }
});
for (const place of places) {
  if (place === linked) void mount(place);
  else observer.observe(place);
}
addEventListener("hashchange", () => location.reload());
