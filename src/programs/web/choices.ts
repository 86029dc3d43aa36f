/** The reader's settings in this browser. Without storage, as in some private windows, they end with the page. */
const chosen = new Map<string, string>();

export function readChoice(name: string): string | null {
  try {
    return chosen.get(name) ?? localStorage.getItem(name);
  } catch {
    return chosen.get(name) ?? null;
  }
}

export function keepChoice(name: string, value: string): void {
  chosen.set(name, value);
  try {
    localStorage.setItem(name, value);
  } catch {
    // The choice is still kept in memory.
  }
}
