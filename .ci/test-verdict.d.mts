export function verdictOf(
  report: object | null,
  run: { status: number | null; words: readonly string[]; env: Record<string, string | undefined> },
): { lines: string[]; isGood: boolean };
