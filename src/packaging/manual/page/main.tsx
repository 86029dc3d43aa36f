/** The script of the manual. A search has the address `#?q=WORDS`, so the browser's Back returns to its results. */
import { excerptOf, Search, termOf, wordPattern, type Found } from "../search.ts";
import { readPassages } from "./passages.tsx";

const field = find<HTMLInputElement>("header input");
const results = find("#results");
const manualTitle = document.title;
let search: Search | null = null;

field.hidden = false;
field.addEventListener("input", () => {
  const address = `#?${new URLSearchParams({ q: field.value }).toString()}`;
  if (results.hidden) location.assign(address);
  else location.replace(address);
  show();
});
field.addEventListener("keydown", ({ key }) => {
  if (key !== "Enter") return;
  if (results.hidden) field.dispatchEvent(new Event("input"));
  else results.querySelector("a")?.click();
});
addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === field) return;
  event.preventDefault();
  field.focus();
  field.select();
});
addEventListener("hashchange", show);
addEventListener("load", show);

function show(): void {
  const query = new URLSearchParams(location.hash.slice(1)).get("q");
  results.hidden = query === null;
  if (query !== null) showResults(query);
  const target = document.getElementById(location.hash.slice(1));
  const article = target?.closest("article");
  document.title = [query ?? article?.querySelector("h1")?.textContent, manualTitle].filter(Boolean).join(" · ");
  for (const link of document.querySelectorAll<HTMLAnchorElement>("nav a")) {
    const isCurrent = link.hash.slice(1) === article?.id;
    link.ariaCurrent = isCurrent ? "page" : null;
    if (isCurrent) link.scrollIntoView({ block: "nearest" });
  }
}

function showResults(query: string): void {
  field.value = query;
  if (results.dataset["query"] === query) return;
  results.dataset["query"] = query;
  search ??= new Search(readPassages());
  const found = search.find(query);
  find("#results p").textContent =
    found.length === 0 ? "Nothing was found. Try other words." : "Enter opens the first result.";
  find("#results ol").replaceChildren(...found.map(itemOf));
  scrollTo(0, 0);
}

function itemOf(found: Found): HTMLElement {
  const { id, part, title, heading, name } = found.passage;
  const link = create("a", [title, heading, name].filter(Boolean).join(" › "));
  link.setAttribute("href", `#${id}`);
  const pieces = excerptOf(found).split(new RegExp(`(${wordPattern.source})`, "u"));
  const marked = pieces.map((piece) => (found.terms.includes(termOf(piece) ?? "") ? create("mark", piece) : piece));
  return create("li", link, " ", create("small", part), create("p", ...marked));
}

function create(tag: string, ...children: (Node | string)[]): HTMLElement {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

function find<Kind extends HTMLElement>(selector: string): Kind {
  return document.querySelector(selector) as Kind;
}
