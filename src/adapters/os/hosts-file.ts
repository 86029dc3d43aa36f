/** Reads /etc/hosts, for callers that have to tell its answers from those of DNS. */
import { readFileSync } from "node:fs";

/** The addresses that the file gives to this name; none if it cannot be read. */
export function addressesInHosts(name: string, path = "/etc/hosts"): string[] {
  let text: string;
  try {
    text = readFileSync(path, "latin1");
  } catch {
    return [];
  }
  return text.split("\n").flatMap((line) => {
    const [address = "", ...names] = line.replace(/#.*/u, "").trim().toLowerCase().split(/\s+/u);
    return names.includes(name.toLowerCase()) ? [address] : [];
  });
}
