/** Reads the passages to search from the pages themselves, so that the file holds its text only once. */
import type { Passage } from "../search.ts";

export function readPassages(): Passage[] {
  return [...document.querySelectorAll<HTMLElement>("article:not(#index)")].flatMap((article) => {
    const { part = "", questions = "" } = article.dataset;
    const title = article.querySelector("h1")?.textContent ?? "";
    const blank = { part, title, heading: "", name: "", questions: "", text: "" };
    let section = { ...blank, id: article.id, questions };
    const passages = [section];
    for (const block of article.querySelectorAll(":scope > :not(h1, footer)")) {
      if (block instanceof HTMLHeadingElement) {
        section = { ...blank, id: block.id, heading: block.textContent };
        passages.push(section);
      } else section.text += `${block.textContent}\n`;
    }
    for (const row of article.querySelectorAll("tr[id]"))
      passages.push({ ...blank, id: row.id, name: row.firstElementChild?.textContent ?? "", text: row.textContent });
    return passages;
  });
}
