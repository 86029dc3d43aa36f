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

/** Some providers repeat what they were sent, so `secrets` and all JWTs are hidden. */
export function saidFacts(words: readonly string[], secrets: readonly string[] = []): OrderInput {
  const spellings = secrets.filter((one) => one !== "").flatMap((one) => [one, encodeURIComponent(one)]);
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
