/** Puts a provider's own words about an error into a form for the server's log. */
import { jsonFields } from "../../../adapters/os/small-request.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";

const lengthMax = 600;

/** The words in the body of an error: the fields of RFC 6749, 5.2, or else its text without markup. */
export function wordsIn(body: string): string {
  const { error, error_description: description } = jsonFields(body);
  const fields = [error, description].filter((one) => typeof one === "string");
  return fields.length > 0 ? fields.join(": ") : body.replace(/<[^<>]*>/gu, " ");
}

/** A text as it is, in a URL, in a form, and in JSON with or without escaped slashes. */
function spellingsOf(text: string): string[] {
  const inForm = new URLSearchParams({ "": text }).toString().slice(1);
  const inJson = JSON.stringify(text).slice(1, -1);
  return [text, encodeURIComponent(text), inForm, inJson, inJson.replaceAll("/", "\\/")];
}

/** Some providers repeat what they were sent, so `secrets` and all JWTs are hidden. */
export function saidFacts(words: readonly string[], secrets: readonly string[] = []): OrderInput {
  // The caller chooses the code. Hidden first, a short one would cut a secret into pieces that are no longer found.
  const spellings = secrets
    .filter((one) => one !== "")
    .flatMap(spellingsOf)
    .sort((a, b) => b.length - a.length);
  const lines = words.map((text) =>
    spellings
      .reduce((rest, secret) => rest.replaceAll(secret, "(hidden)"), text)
      .replace(/eyJ[\w.-]+/gu, "(hidden)")
      .replace(/[\s\p{C}]+/gu, " ")
      .trim()
      .slice(0, lengthMax),
  );
  const said = [...new Set(lines)].filter((line) => line !== "").join(" | ");
  return said === "" ? [] : [["providerSays", said]];
}
